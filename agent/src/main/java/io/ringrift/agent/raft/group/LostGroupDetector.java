package io.ringrift.agent.raft.group;

import io.ringrift.agent.config.AgentConfig;
import io.ringrift.agent.config.StateStorage;
import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.Streak;
import io.ringrift.agent.raft.VoterStatus;
import io.ringrift.agent.raft.VoterStatus.Disk;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Whether a Raft group that members tell of is gone with all its disks. Where pods without volumes stop one after the other, the last one tells the first that
 * return of a group that ends with it, and they tell each other. Pure; of one node.
 */
public final class LostGroupDetector {
    /** As long as peers may take that start again from their disks. */
    static final Duration PATIENCE = DiskLoss.STARTING;

    private final Streak nobody = new Streak();
    private boolean refuted;
    private List<String> missing = List.of();

    /**
     * Whether members that do not vote must be heard too. A former voter may have the last copy of a state that is
     * meant to last. Otherwise only the voters count, so that a pod which cannot start holds nothing up.
     */
    public static boolean awaitsAllMembers(AgentConfig.Raft config) {
        return config.known().group().isPresent() && config.storage() != StateStorage.EPHEMERAL;
    }

    /**
     * Takes how things are. What was refuted stays so until somebody has a log: else a voter that founds the next group would be waited for by one that
     * has just gone back to the former.
     *
     * @param hasLog whether this node's disk holds a log, or is about to
     * @param voters node ids of the other voters
     * @param awaited node ids of the other members that must have been heard; see {@link #awaitsAllMembers}
     * @param heard what each other member said last, to this run
     */
    public void look(
            boolean hasLog,
            List<String> voters,
            Collection<String> awaited,
            Map<String, VoterStatus> heard,
            Duration now) {
        if (hasLog || heard.values().stream().anyMatch(VoterStatus::holds)) {
            reset();
            return;
        }
        missing = awaited.stream()
                .filter(nodeId -> !heard.containsKey(nodeId))
                .sorted()
                .toList();
        boolean none = missing.isEmpty()
                && heard.entrySet().stream()
                        .allMatch(said -> voters.contains(said.getKey())
                                ? isEmpty(said.getValue())
                                : !said.getValue().log()
                                        && (said.getValue().peer().isEmpty() || isEmpty(said.getValue())));
        nobody.look(none, now);
        refuted |= nobody.hasLasted(PATIENCE, now);
    }

    /** Whether all these nodes have said that their disks hold no entry. */
    static boolean areEmpty(List<String> nodeIds, Map<String, VoterStatus> heard) {
        return nodeIds.stream().allMatch(nodeId -> isEmpty(heard.getOrDefault(nodeId, VoterStatus.NONE)));
    }

    private static boolean isEmpty(VoterStatus said) {
        return said.disk() == Disk.NEW || said.disk() == Disk.WAITING;
    }

    /** Whether the group that is told of exists on no disk. */
    public boolean isRefuted() {
        return refuted;
    }

    /** Whose answer is missing before another group can be founded, in a sentence. */
    public Optional<String> waiting() {
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("This voter has no Raft log, and waits for the members that may have one;" + " missing: "
                        + String.join(", ", missing) + ".");
    }

    /** Whether all these voters have found the same, so that the next group can be founded with them. */
    public static boolean allKnow(List<String> voters, Map<String, VoterStatus> heard) {
        return voters.stream()
                .allMatch(voter -> heard.getOrDefault(voter, VoterStatus.NONE).disk() == Disk.NEW);
    }

    /** Whether those who have a log have another group's than the one that this disk's peer waits for. */
    public static boolean isOutdated(PeerDisk disk, Map<String, VoterStatus> heard) {
        List<List<PeerId>> present = heard.values().stream()
                .filter(said -> said.holds() && said.incarnation() == disk.incarnation())
                .map(VoterStatus::founders)
                .filter(founders -> !founders.isEmpty())
                .toList();
        // One is enough: of the same group, disks may name different founders where an earlier version wrote them.
        return !present.isEmpty()
                && present.stream()
                        .noneMatch(founders -> founders.equals(disk.founders()) || founders.contains(disk.self()));
    }

    /** What was heard, without the groups that members tell of. */
    public static Map<String, VoterStatus> without(Map<String, VoterStatus> heard) {
        return heard.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, said -> {
            VoterStatus status = said.getValue();
            Optional<PeerDisk> own = status.own().filter(disk -> disk.incarnation() == 0);
            return new VoterStatus(
                    status.peer(),
                    0,
                    List.of(),
                    false,
                    false,
                    status.disk(),
                    own,
                    status.room(),
                    false,
                    false,
                    status.tooOld());
        }));
    }

    /** Raft is off here, or there is a log. */
    public void reset() {
        nobody.end();
        refuted = false;
        missing = List.of();
    }
}
