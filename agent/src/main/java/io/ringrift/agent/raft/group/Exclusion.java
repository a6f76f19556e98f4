package io.ringrift.agent.raft.group;

import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.raft.VoterStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Why a node's peer is not taken into the voters' group, where only a person can change that. Pure. */
public final class Exclusion {
    private Exclusion() {}

    /**
     * A sentence that says what to do; empty where the peer has a leader, or may still get one.
     *
     * @param disk what this node's disk remembers
     * @param heard what each other member said last, to this run
     */
    public static Optional<String> find(PeerDisk disk, RaftReport report, Map<String, VoterStatus> heard) {
        if (report.leader().isPresent()) {
            return Optional.empty();
        }
        if (!report.logEmpty()) {
            return otherGroup(disk, heard);
        }
        return heard.values().stream().anyMatch(VoterStatus::led) ? Optional.empty() : logWithoutPeer(heard);
    }

    private static Optional<String> otherGroup(PeerDisk disk, Map<String, VoterStatus> heard) {
        return heard.values().stream()
                .filter(said -> said.led() && said.incarnation() == disk.incarnation())
                .filter(said -> disk.isApartFrom(said.founders()))
                .findFirst()
                .map(said -> "This node's disk holds the state of another Raft group: the voters created theirs"
                        + " without it. Decide which state to keep. To join their group, stop the agent and move"
                        + " RINGRIFT_DATA_DIR/raft away.");
    }

    private static Optional<String> logWithoutPeer(Map<String, VoterStatus> heard) {
        List<String> off = heard.entrySet().stream()
                .filter(said -> said.getValue().log() && said.getValue().peer().isEmpty())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
        return off.isEmpty()
                ? Optional.empty()
                : Optional.of("The Raft group's log is on the disk of " + String.join(", ", off)
                        + ", where Raft is off: enable it there so that this node can catch up.");
    }
}
