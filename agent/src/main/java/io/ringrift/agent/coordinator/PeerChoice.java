package io.ringrift.agent.coordinator;

import io.ringrift.agent.config.AgentConfig;
import io.ringrift.agent.config.AgentConfig.LostState;
import io.ringrift.agent.election.Epochs;
import io.ringrift.agent.membership.Directory;
import io.ringrift.agent.raft.LogEnd;
import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.PeerPlan;
import io.ringrift.agent.raft.RaftOrder;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.raft.Streak;
import io.ringrift.agent.raft.VoterStatus;
import io.ringrift.agent.raft.group.DamagedCopy;
import io.ringrift.agent.raft.group.DiskLoss;
import io.ringrift.agent.raft.group.Exclusion;
import io.ringrift.agent.raft.group.FormerVoter;
import io.ringrift.agent.raft.group.LostGroupDetector;
import io.ringrift.agent.raft.group.Recovery;
import io.ringrift.agent.raft.group.StateLoss;
import io.ringrift.agent.raft.group.UnusedLog;
import io.ringrift.agent.raft.group.VoterPlan;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Which Raft peer this node runs, and why none. */
final class PeerChoice {
    /** How long a group is not founded while a member that may know of one has not been heard. */
    private static final Duration HEARING = Duration.ofSeconds(10);

    /** The same where an earlier run has followed a leader of Raft's: members that start later than this one may hold that group's log. */
    private static final Duration HEARING_AGAIN = Duration.ofSeconds(60);

    /** A log that could not be read is tried again. */
    private static final Duration READ_AGAIN = Duration.ofSeconds(10);

    private final String self;
    private final Directory directory;
    private final Outbox outbox;
    private final DiskLoss diskLoss = new DiskLoss();
    private final StateLoss stateLoss = new StateLoss();
    private final LostGroupDetector lostGroupDetector = new LostGroupDetector();
    private final UnusedLog unusedLog = new UnusedLog();
    private final DamagedCopy damagedCopy = new DamagedCopy();
    private final FormerVoter former;
    private final Optional<PeerDisk> remembered;
    private final boolean knowsRaft;
    private Optional<PeerId> givenUp = Optional.empty();
    private Optional<PeerPlan> plan = Optional.empty();
    private Optional<String> waiting = Optional.empty();
    private Optional<String> loss = Optional.empty();
    private Optional<String> exclusion = Optional.empty();
    private boolean toldOfExclusion;
    private final Streak needed = new Streak();
    private final Streak recovery = new Streak();
    private Optional<Duration> logAsked = Optional.empty();
    private boolean opened;

    PeerChoice(String self, Boot boot, Directory directory, Outbox outbox) {
        this.self = self;
        this.remembered = boot.disk();
        this.knowsRaft = boot.raftOnly() || Epochs.isOfRaft(boot.remembered().epoch());
        this.former = new FormerVoter(self);
        this.directory = directory;
        this.outbox = outbox;
    }

    /** Empty: none. */
    Optional<PeerPlan> plan() {
        return plan;
    }

    /** Why there is none yet, in a sentence. */
    Optional<String> waiting() {
        return waiting;
    }

    /** That a majority of the group's disks is gone, in a sentence. */
    Optional<String> loss() {
        return unusedLog.isUndecided() ? Optional.empty() : loss;
    }

    /** Call this before {@link #settle}. */
    void observe(boolean modeIsBully, boolean raftLeads) {
        unusedLog.observe(modeIsBully, raftLeads);
    }

    /** Call this for each report of another member. */
    void heard(String nodeId, Duration now) {
        damagedCopy.heard(nodeId, now);
    }

    /** Why the peer that runs is not taken into the voters' group, in a sentence that says what to do. */
    Optional<String> exclusion() {
        return exclusion;
    }

    /** What this node's disk remembers, also before it was opened for a peer. */
    Optional<PeerDisk> onDisk(RaftReport report) {
        return report.disk().or(() -> remembered);
    }

    /** Whether this node has to hear how the voters do. */
    boolean asks(AgentConfig.Raft config) {
        return config.enabled() && (config.voters().contains(self) || former.asks());
    }

    /** The replicated state that went with all disks of its group. */
    Optional<LostState> lostState(AgentConfig.Raft config, RaftReport report) {
        return stateLoss.shown(
                config.known(), report.disk().filter(disk -> !report.logEmpty()).flatMap(PeerDisk::group));
    }

    /** What others hear of this node's disk, which holds a group of the newest incarnation or none. */
    VoterStatus.Disk disk(RaftReport report, PeerDisk disk) {
        boolean emptyWithoutVote = disk.incarnation() == 0 && !needed.holds();
        if (givenUp.equals(Optional.of(disk.self())) || emptyWithoutVote) {
            return VoterStatus.Disk.WAITING;
        }
        if (disk.incarnation() == 0) {
            return lostGroupDetector.isRefuted() && plan.isEmpty() ? VoterStatus.Disk.NEW : VoterStatus.Disk.UNKNOWN;
        }
        return report.logEmpty() ? VoterStatus.Disk.WAITING : VoterStatus.Disk.UNKNOWN;
    }

    /** All that this node's disk remembers; where its log ends is told only while the next group is to be founded from what is left. */
    Optional<PeerDisk> own(AgentConfig.Raft config, RaftReport report) {
        return onDisk(report).map(disk -> {
            boolean recovers = plan.isEmpty() && disk.incarnation() <= config.recoveryGeneration();
            boolean isNew = disk.incarnation() == 0 && config.recoveryGeneration() > 0;
            return disk.withEnd(
                    recovers
                            ? disk.end().or(() -> isNew ? Optional.of(LogEnd.NONE) : Optional.empty())
                            : Optional.empty());
        });
    }

    /**
     * Orders what follows from configuration, report and what was heard.
     *
     * @param heard what each other member said last, to this run
     */
    void settle(AgentConfig.Raft config, RaftReport report, Map<String, VoterStatus> heard, Duration now) {
        damagedCopy.look(report, now);
        if (!unusedLog.stopsPeer()) {
            choose(config, report, heard, now);
        }
        switch (unusedLog.next(config, report, loss.isPresent(), heard, now)) {
            case READ -> {
                run(Optional.empty());
                readLog(now);
            }
            case SET_ASIDE ->
                report.disk()
                        .map(PeerDisk::self)
                        .filter(peer -> !givenUp.equals(Optional.of(peer)))
                        .ifPresent(this::giveUp);
            case NONE, WAIT, KEEP -> {}
        }
    }

    private void choose(AgentConfig.Raft config, RaftReport report, Map<String, VoterStatus> heard, Duration now) {
        waiting = Optional.empty();
        lookForExclusion(report, heard);
        if (!isWanted(config, report, heard, now)) {
            needed.end();
            stateLoss.reset();
            lostGroupDetector.reset();
            noLoss();
            run(Optional.empty());
            return;
        }
        needed.look(true, now);
        if (!opened) {
            opened = true;
            outbox.raft(new RaftOrder.OpenDisk());
        }
        report.disk().ifPresent(disk -> decide(config, report, disk, heard, now));
    }

    private boolean isWanted(AgentConfig.Raft config, RaftReport report, Map<String, VoterStatus> heard, Duration now) {
        Optional<PeerDisk> disk = onDisk(report);
        if (!config.enabled() || config.voters().contains(self) || disk.isEmpty()) {
            former.reset();
            return config.enabled() && config.voters().contains(self);
        }
        return former.isNeeded(disk.get(), config.recoveryGeneration() + 1, config.voters(), report, heard, now);
    }

    private void lookForExclusion(RaftReport report, Map<String, VoterStatus> heard) {
        exclusion = onDisk(report).flatMap(disk -> Exclusion.find(disk, report, heard));
        if (!toldOfExclusion && exclusion.isPresent() && !report.logEmpty()) {
            toldOfExclusion = true;
            outbox.complain("[Raft] " + exclusion.get());
        }
    }

    private void decide(
            AgentConfig.Raft config, RaftReport report, PeerDisk disk, Map<String, VoterStatus> heard, Duration now) {
        if (givenUp.equals(Optional.of(disk.self()))) {
            waiting = Optional.of("The Raft group that this node waited for is gone.");
            return;
        }
        long incarnation = config.recoveryGeneration() + 1;
        List<String> voters = others(config.voters());
        if (damagedCopy.mayBeDeleted(disk, report, config.voters(), heard, now)) {
            outbox.complain(
                    "[Raft] The replicated state on this disk is damaged; it will be copied from the other voters");
            giveUp(disk.self());
            return;
        }
        boolean hasLog = disk.incarnation() == 0 ? plan.isPresent() : !report.logEmpty();
        List<String> awaited = LostGroupDetector.awaitsAllMembers(config) ? others(directory.nodeIds()) : voters;
        lostGroupDetector.look(hasLog, voters, awaited, heard, now);
        if (report.logEmpty() && (lostGroupDetector.isRefuted() || LostGroupDetector.isOutdated(disk, heard))) {
            giveUp(disk.self());
            return;
        }
        if (lostGroupDetector.isRefuted() && !LostGroupDetector.allKnow(voters, heard)) {
            waiting = Optional.of("All disks of the Raft group are lost; a new group is created once every voter"
                    + " has detected this.");
            return;
        }
        Map<String, VoterStatus> known = lostGroupDetector.isRefuted() ? LostGroupDetector.without(heard) : heard;
        if (plan.filter(running ->
                        running.incarnation() == incarnation && running.self().equals(disk.self()))
                .isPresent()) {
            // A group that has begun is not reconsidered: what others say changes while they start.
            run(plan.map(running -> running.with(config.profile())));
            loss = findLoss(config, report, disk, heard, now);
            waiting = lostGroupDetector.waiting();
            return;
        }
        recovery.look(incarnation > 1 && disk.incarnation() < incarnation, now);
        boolean overdue = recovery.hasLasted(HEARING, now);
        switch (VoterPlan.next(
                disk, incarnation, config.voters(), config.profile(), overdue ? Recovery.withoutMute(known) : known)) {
            case VoterPlan.Step.Wait(String why) -> {
                stateLoss.reset();
                waiting = Optional.of(why);
                run(Optional.empty());
            }
            case VoterPlan.Step.ReadLog(String why) -> {
                waiting = Optional.of(why);
                run(Optional.empty());
                readLog(now);
            }
            case VoterPlan.Step.Run(PeerPlan next)
            when next.way() == PeerPlan.Way.RECOVER && !mayFound(heard, HEARING, now) -> waiting = hearing(HEARING);
            case VoterPlan.Step.Run(PeerPlan next)
            when !config.voters().contains(self)
                    && (next.way() == PeerPlan.Way.FOUND || next.way() == PeerPlan.Way.JOIN) -> run(Optional.empty());
            case VoterPlan.Step.Run(PeerPlan next)
            when next.way() == PeerPlan.Way.FOUND && disk.incarnation() == 0 -> {
                waiting = objection(config, incarnation, known, now).or(() -> VoterPlan.awaitsFirstVoter(next, known));
                if (waiting.isEmpty()) {
                    run(Optional.of(next));
                }
            }
            case VoterPlan.Step.Run(PeerPlan next) -> {
                stateLoss.reset();
                run(Optional.of(next));
            }
        }
        noLoss();
    }

    /** The next report tells of a new peer. */
    private void giveUp(PeerId peer) {
        givenUp = Optional.of(peer);
        plan = Optional.empty();
        outbox.raft(new RaftOrder.Forget(peer));
        noLoss();
    }

    /** Why no group is founded yet on disks that are new, in a sentence. */
    private Optional<String> objection(
            AgentConfig.Raft config, long incarnation, Map<String, VoterStatus> heard, Duration now) {
        Duration patience = knowsRaft && incarnation == 1 ? HEARING_AGAIN : HEARING;
        if (!mayFound(heard, patience, now)) {
            return hearing(patience);
        }
        boolean begun = heard.values().stream().anyMatch(said -> said.incarnation() >= incarnation);
        if (begun) {
            return Optional.empty();
        }
        boolean known = stateLoss.shown(config.known(), Optional.empty()).isPresent();
        Optional<String> objection = stateLoss.objection(config.known(), now);
        objection.filter(news -> !known).ifPresent(news -> outbox.complain("[Raft] " + news));
        return objection;
    }

    private static Optional<String> hearing(Duration patience) {
        return Optional.of(
                "The Raft group is created once every member has responded, or after " + patience.toSeconds() + " s.");
    }

    private void readLog(Duration now) {
        if (logAsked.filter(asked -> now.minus(asked).compareTo(READ_AGAIN) < 0).isEmpty()) {
            logAsked = Optional.of(now);
            outbox.raft(new RaftOrder.ReadLog());
        }
    }

    private void noLoss() {
        diskLoss.reset();
        loss = Optional.empty();
    }

    /** A peer that waits to be taken in hears of a loss from those that hold the log, or finds that nobody does. */
    private Optional<String> findLoss(
            AgentConfig.Raft config, RaftReport report, PeerDisk disk, Map<String, VoterStatus> heard, Duration now) {
        boolean runs = report.state() == RaftReport.State.RUNNING;
        boolean founds =
                plan.filter(running -> running.founders().contains(disk.self())).isPresent();
        // A damaged copy may still be repaired, so its own trouble must stay visible.
        if (!runs && !founds && !report.damaged()) {
            return diskLoss.told(heard, others(config.voters()), now);
        }
        diskLoss.reset();
        return runs ? DiskLoss.found(disk.self(), report, heard) : Optional.empty();
    }

    private boolean mayFound(Map<String, VoterStatus> heard, Duration patience, Duration now) {
        boolean everybody = heard.keySet().containsAll(others(directory.nodeIds()));
        return everybody || needed.hasLasted(patience, now);
    }

    /** All but this node. */
    List<String> others(Collection<String> nodeIds) {
        return nodeIds.stream().filter(nodeId -> !nodeId.equals(self)).toList();
    }

    private void run(Optional<PeerPlan> wanted) {
        if (!sameIdentity(wanted)) {
            plan = wanted;
            outbox.raft(new RaftOrder.Run(wanted));
        }
    }

    /** A peer that has begun goes on from its disk when asked again: that is no other plan. */
    private boolean sameIdentity(Optional<PeerPlan> wanted) {
        if (wanted.isEmpty() || plan.isEmpty()) {
            return wanted.isEmpty() == plan.isEmpty();
        }
        return wanted.get().self().equals(plan.get().self())
                && wanted.get().incarnation() == plan.get().incarnation()
                && wanted.get().profile() == plan.get().profile();
    }
}
