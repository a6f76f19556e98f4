package io.ringrift.agent.raft.group;

import io.ringrift.agent.raft.DiskUse;
import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.raft.Streak;
import io.ringrift.agent.raft.VoterStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Decides whether this node may delete its copy of the state, after its snapshots became unreadable or its log was
 * deleted. Every committed entry must exist without that copy, and the others must be able to take the node in again.
 *
 * <p>A peer that still runs knows the group's voters, so a majority of exactly those must have their logs and a leader.
 * A peer that cannot start knows only the configuration, which may name others. It relies on the leader instead: one
 * that lasts without this peer has a majority without it, and every committed entry. Pure, and not thread-safe.
 */
public final class DamagedCopy {
    /** By then a leader that needed this peer has stepped down, and no follower believes in it any more. */
    public static final Duration PATIENCE = DiskLoss.STARTING;

    /** Voters report at least twice as often. An older report may be the last of a node that has died. */
    private static final Duration RECENT = Duration.ofSeconds(10);

    private final Streak damaged = new Streak();
    private final Map<String, Duration> heardAt = new HashMap<>();

    /** Notes that a member has just reported. What it said before the damage was found does not count. */
    public void heard(String nodeId, Duration now) {
        if (damaged.holds()) {
            heardAt.put(nodeId, now);
        }
    }

    /** Takes this node's latest report. */
    public void look(RaftReport report, Duration now) {
        damaged.look(report.damaged(), now);
        if (!report.damaged()) {
            heardAt.clear();
        }
    }

    /**
     * @param configured the node ids of the configured voters
     * @param heard what each other member said last, to this run
     */
    public boolean mayBeDeleted(
            PeerDisk disk, RaftReport report, List<String> configured, Map<String, VoterStatus> heard, Duration now) {
        Predicate<String> isWitness = nodeId -> heardAt.containsKey(nodeId)
                && now.minus(heardAt.get(nodeId)).compareTo(RECENT) < 0
                && hasLogAndLeader(disk, heard.getOrDefault(nodeId, VoterStatus.NONE));
        if (report.voters().isEmpty()) {
            return isMajority(configured, isWitness.and(nodeId -> damaged.hasLasted(PATIENCE, heardAt.get(nodeId))));
        }
        Predicate<PeerId> votes = voter -> isWitness.test(voter.nodeId())
                && heard.get(voter.nodeId()).peer().filter(voter::equals).isPresent();
        return isMajority(report.voters(), votes)
                && (report.previousVoters().isEmpty() || isMajority(report.previousVoters(), votes));
    }

    private static boolean hasLogAndLeader(PeerDisk disk, VoterStatus said) {
        return said.led()
                && said.incarnation() == disk.incarnation()
                && !disk.isApartFrom(said.founders())
                && said.disk() != VoterStatus.Disk.ENDING
                // A voter whose own log was deleted reports no room.
                && said.room() != DiskUse.Room.NONE;
    }

    private static <T> boolean isMajority(List<T> voters, Predicate<T> counts) {
        return voters.stream().filter(counts).count() > voters.size() / 2;
    }
}
