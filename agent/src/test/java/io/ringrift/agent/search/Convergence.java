package io.ringrift.agent.search;

import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.election.Leadership;
import io.ringrift.agent.membership.MemberState;
import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.RaftReport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Waits for what a cluster owes its users once the faults have ended. */
final class Convergence {
    /** A peer that keeps failing is restarted only once a minute, and a busy machine needs some more. */
    static final int PATIENCE = 90_000;

    private static final int CLEAR_READINGS = 3;

    private final Cluster cluster;
    private final Workload workload;
    private final OperatorModel operator;
    private boolean recovering;

    Convergence(Cluster cluster, Workload workload) {
        this.cluster = cluster;
        this.workload = workload;
        this.operator = cluster.operator();
    }

    /** The operator's gates pass, every agent serves requests, and exactly the wanted disks vote and have caught up. */
    void settle(int patience) {
        List<ItemClient.Item> items = workload.items().ofThisEra();
        await(patience, () -> {
            recoverIfNeeded();
            return closedGate();
        });
        if (operator.stage().raftRuns()) {
            long applied = highestAppliedIndex();
            await(patience, () -> unless(leaderSeesAllAt(applied), "the leader sees a follower lag behind " + applied));
        }
        // Writes could hide a stall, so idle clients resume only now.
        workload.setIdle(false);
        if (operator.stage().raftDecides()) {
            Set<Integer> unserved = new TreeSet<>(cluster.members());
            await(patience, () -> {
                unserved.removeIf(workload::isServedAt);
                return unless(unserved.isEmpty(), "requests fail at " + unserved);
            });
        }
        if (operator.stage().raftRuns()) {
            long index = highestAppliedIndex();
            await(
                    patience,
                    () -> unless(voters().allMatch(run -> appliedIndex(run) >= index), "a voter lacks entry " + index));
            workload.items().reachedAllVoters(items);
            recovering = false;
        }
        operator.reconcile();
        if (!cluster.journal().hasFailed()) {
            cluster.budget().settled(operator.stage(), operator.voters(), workload.mayHaveStored());
        }
    }

    void recover() {
        recovering = true;
        cluster.journal().coverage().count("recoveries");
        cluster.budget().recovering();
        operator.raiseRecoveryGeneration();
    }

    /** Does what data-loss.md asks of a person, but only after a real loss. */
    private void recoverIfNeeded() {
        if (!recovering
                && cluster.budget().needsRecovery(workload.mayHaveStored())
                && cluster.living().stream().anyMatch(run -> run.view().raft().dataLost())) {
            cluster.journal().fail(Violation.RECOVERY, "a loss is reported, and the schedule does not expect one");
            cluster.journal().note("STEP   recovering from the reported loss");
            recover();
            operator.push(cluster.members());
        }
    }

    /** A majority whose members reach each other must get a leader while the faults last. */
    void awaitLeaderOfMajority() {
        if (hasConnectedMajority()) {
            await(PATIENCE, () -> unless(cluster.actingLeader().isPresent(), "a connected majority has no leader"));
        }
    }

    private boolean hasConnectedMajority() {
        if (operator.stage() != Stage.RAFT) {
            return Cluster.majorities(cluster.members()).anyMatch(nodes -> areConnected(nodes, Link.Layer.HTTP));
        }
        return Cluster.subsets(cluster.members())
                .filter(cluster.budget()::canElect)
                .anyMatch(nodes -> areConnected(nodes, Link.Layer.HTTP) && areConnected(nodes, Link.Layer.RAFT));
    }

    private boolean areConnected(List<Integer> nodes, Link.Layer layer) {
        return nodes.stream()
                .allMatch(from -> cluster.isUp(from)
                        && nodes.stream().noneMatch(to -> cluster.network().isImpaired(new Link(layer, from, to))));
    }

    /** A fallback outlasts its cause by ten seconds, so only the end of an episode waits for this. */
    void awaitEndOfFallbacks() {
        await(
                PATIENCE,
                () -> unless(
                        cluster.living().stream().map(Run::view).noneMatch(Convergence::hasFallback),
                        "a fallback is active"));
    }

    private Optional<String> closedGate() {
        Stage stage = operator.stage();
        List<AgentView> views = cluster.living().stream().map(Run::view).toList();
        Leadership named = views.getFirst().leadership();
        return unless(views.stream().allMatch(stage::isInForceAt), "an agent runs another stage")
                .or(() -> unless(
                        views.stream().noneMatch(view -> view.raft().hasLostData()), "a loss of data is reported"))
                .or(() -> stage.raftRuns() ? closedRaftGate() : Optional.empty())
                .or(() ->
                        unless(views.stream().anyMatch(view -> view.mayAct() || view.hasLapsedLease()), "nobody acts"))
                .or(() -> unless(
                        views.stream().allMatch(view -> view.leadership().equals(named)),
                        "the agents name different leaders"))
                .or(() -> unless(named.isByRaft() == stage.raftDecides(), "the wrong protocol has chosen the leader"))
                .or(() -> unless(views.stream().allMatch(view -> view.notReady().isEmpty()), "an agent is not ready"))
                .or(() -> unless(views.stream().allMatch(this::seesAllAlive), "a member is not seen alive"));
    }

    private Optional<String> closedRaftGate() {
        List<PeerDisk> disks =
                voters().flatMap(run -> run.report().disk().stream()).toList();
        List<PeerId> wanted = disks.stream().map(PeerDisk::self).sorted().toList();
        return unless(cluster.raftLeader().isPresent(), "Raft has no leader")
                .or(() -> unless(voters().allMatch(run -> hasCommitted(run, wanted)), "the voters are not " + wanted))
                .or(() -> unless(
                        disks.stream().map(PeerDisk::group).distinct().count() == 1,
                        "the voters name different groups"));
    }

    private static boolean hasCommitted(Run run, List<PeerId> voters) {
        RaftReport report = run.report();
        return report.state() == RaftReport.State.RUNNING
                && report.voters().equals(voters)
                && report.previousVoters().isEmpty()
                && run.peer()
                        .filter(peer -> peer.getRaftConf().getLogEntryIndex() <= appliedIndex(run))
                        .isPresent();
    }

    /** The operator's gates and handovers rely on the leader's view. */
    private boolean leaderSeesAllAt(long index) {
        return cluster.raftLeader()
                .filter(leader -> leader.report().followers().values().stream()
                        .allMatch(progress -> progress.matchIndex() >= index))
                .isPresent();
    }

    private long highestAppliedIndex() {
        return voters().mapToLong(Convergence::appliedIndex).max().orElseThrow();
    }

    private static long appliedIndex(Run run) {
        return run.peer().map(peer -> peer.getInfo().getLastAppliedIndex()).orElse(-1L);
    }

    private static boolean hasFallback(AgentView view) {
        return Stream.of(view.consensusFallback(), view.membershipFallback())
                .anyMatch(fallback -> fallback.active() && !fallback.byMode());
    }

    private boolean seesAllAlive(AgentView view) {
        return view.members().stream()
                        .filter(member -> member.state() == MemberState.ALIVE)
                        .count()
                == cluster.members().size();
    }

    private Stream<Run> voters() {
        return operator.voters().stream().map(node -> cluster.latestRun(node).orElseThrow());
    }

    private static Optional<String> unless(boolean holds, String obstacle) {
        return holds ? Optional.empty() : Optional.of(obstacle);
    }

    private void await(int patience, Supplier<Optional<String>> obstacle) {
        Journal journal = cluster.journal();
        long left = patience;
        Optional<String> last = Optional.empty();
        int clear = 0;
        while (clear < CLEAR_READINGS && !journal.hasFailed()) {
            long start = Time.now();
            Optional<String> now = obstacle.get();
            clear = now.isEmpty() ? clear + 1 : 0;
            if (now.isPresent() && left < 0) {
                journal.fail(Violation.STALL, now.get() + " at stage " + operator.stage());
                return;
            }
            if (now.isPresent() && !now.equals(last)) {
                journal.note("STEP   waiting: " + now.get());
            }
            last = now;
            Time.sleep(now.isEmpty() ? 20 : 100);
            left -= (Time.now() - start) / CpuShortage.slowdown();
        }
    }
}
