package io.ringrift.agent.raft.group;

import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.raft.Streak;
import io.ringrift.agent.raft.VoterStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Whether a node that is not to vote runs its peer all the same: until its group has let it go, and where the wanted voters need its log. They do where
 * others were named while no peer ran, so that no leader could change the group. Pure; of one node.
 */
public final class FormerVoter {
    /** Wanted voters that can elect somebody have done so by then. */
    static final Duration PATIENCE = Duration.ofSeconds(5);

    /** Who was let go while it was away never hears of it; a leader that counts on a peer has reached it by then. */
    static final Duration LEFT_OUT = Duration.ofSeconds(10);

    private enum State {
        /** The peer runs, because the group or a recovery may need it. */
        RUNNING,
        /**
         * The peer has stored its removal, and the leader has stopped sending. It is never told of the commit, so it asks
         * the wanted voters for a while, and returns at once if they have no leader.
         */
        JUST_REMOVED,
        /** The peer is off. It returns if the wanted voters stay without a leader. */
        STANDBY
    }

    private final String self;
    private final Streak leaderless = new Streak();
    private final Streak leftOut = new Streak();
    private State state = State.STANDBY;
    private Duration removedAt = Duration.ZERO;
    private boolean asks;

    public FormerVoter(String self) {
        this.self = self;
    }

    /**
     * Whether the peer is to run. Call it as long as the node is no wanted voter and Raft is on, and else {@link #reset}.
     *
     * @param disk what the disk remembers
     * @param incarnation of the group that is wanted
     * @param voters node ids that are to vote
     * @param heard what each other member said last, to this run
     */
    public boolean isNeeded(
            PeerDisk disk,
            long incarnation,
            List<String> voters,
            RaftReport report,
            Map<String, VoterStatus> heard,
            Duration now) {
        boolean member = names(report.voters()) || names(report.listeners());
        if (disk.incarnation() != incarnation) {
            boolean holdsOlder = disk.incarnation() > 0 && disk.incarnation() < incarnation;
            asks = member || (holdsOlder && !isFounded(incarnation, heard));
            state = asks ? State.RUNNING : State.STANDBY;
            return asks;
        }
        // Only the wanted voters are sure to speak again. What others said may be from before Raft was off.
        // A dead voter's last word stays for ever, so it takes a majority of them.
        boolean led = majoritySays(voters, heard, VoterStatus::led);
        boolean areOn = majoritySays(voters, heard, said -> said.peer().isPresent());
        if (member || names(report.previousVoters())) {
            state = State.RUNNING;
        }
        leaderless.look(state == State.STANDBY && !led && areOn, now);
        leftOut.look(state == State.RUNNING && led && report.leader().isEmpty(), now);
        state = switch (state) {
            case RUNNING -> {
                if (led && !member && hasFinished(report)) {
                    removedAt = now;
                    yield State.JUST_REMOVED;
                }
                yield leftOut.hasLasted(LEFT_OUT, now) ? State.STANDBY : State.RUNNING;
            }
            case JUST_REMOVED -> {
                if (now.minus(removedAt).compareTo(PATIENCE) >= 0) {
                    yield State.STANDBY;
                }
                yield led ? State.JUST_REMOVED : State.RUNNING;
            }
            case STANDBY -> leaderless.hasLasted(PATIENCE, now) ? State.RUNNING : State.STANDBY;
        };
        asks = !led || state == State.JUST_REMOVED;
        return state == State.RUNNING;
    }

    /** The entry that removes a voter needs a majority of the previous voters too, so the leader may still wait for it. */
    private boolean hasFinished(RaftReport report) {
        return names(report.previousVoters())
                ? report.leader().isEmpty()
                : !report.voters().isEmpty();
    }

    /** Whether the voters are to be asked how they do: they tell nobody else by themselves. */
    public boolean asks() {
        return asks;
    }

    /** The node is to vote, has no log, or Raft is off. */
    public void reset() {
        leaderless.end();
        leftOut.end();
        state = State.STANDBY;
        asks = false;
    }

    private boolean names(List<PeerId> peers) {
        return peers.stream().anyMatch(peer -> peer.nodeId().equals(self));
    }

    /** Until then the newest log that is left may be this node's. */
    private static boolean isFounded(long incarnation, Map<String, VoterStatus> heard) {
        return heard.values().stream()
                .flatMap(said -> said.own().stream())
                .anyMatch(own -> own.incarnation() >= incarnation);
    }

    private static boolean majoritySays(
            List<String> voters, Map<String, VoterStatus> heard, Predicate<VoterStatus> claim) {
        long agreeing = voters.stream()
                .filter(voter -> claim.test(heard.getOrDefault(voter, VoterStatus.NONE)))
                .count();
        return agreeing > voters.size() / 2;
    }
}
