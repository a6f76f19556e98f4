package io.ringrift.agent.raft;

import io.ringrift.agent.config.Token;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * What every message tells of its sender's part in the Raft group.
 *
 * @param peer the sender's own peer; empty where it is no voter or cannot use its disk
 * @param incarnation of the newest group that the sender knows to have been founded; 0 for none
 * @param founders that group's first voters, where the sender knows them
 * @param holds the sender's disk holds that group's log
 * @param lost the sender holds the log and found a majority of the group's disks gone
 * @param disk what the sender's disk holds of that group
 * @param own all that the sender's disk remembers; empty where there is no peer
 * @param room what room there is on that disk
 * @param log the sender's disk holds that group's log, whether a peer runs on it or not, and whether Raft is on there or not
 * @param led the sender's peer is in that group and knows its leader
 * @param tooOld the sender runs a release before the last one, so the other values say nothing
 */
@RecordBuilder
public record VoterStatus(
        Optional<PeerId> peer,
        long incarnation,
        List<PeerId> founders,
        boolean holds,
        boolean lost,
        Disk disk,
        Optional<PeerDisk> own,
        DiskUse.Room room,
        boolean log,
        boolean led,
        boolean tooOld)
        implements VoterStatusBuilder.With {
    /** Nothing is known of any group. */
    public static final VoterStatus NONE = new VoterStatus(Optional.empty(), 0, List.of(), false, false, Disk.UNKNOWN);

    public VoterStatus {
        founders = List.copyOf(founders);
    }

    /** Without what came later; a peer that runs is taken for one that has a leader. */
    public VoterStatus(
            Optional<PeerId> peer, long incarnation, List<PeerId> founders, boolean holds, boolean lost, Disk disk) {
        this(
                peer,
                incarnation,
                founders,
                holds,
                lost,
                disk,
                Optional.empty(),
                DiskUse.Room.ENOUGH,
                holds,
                holds,
                false);
    }

    /** What a voter's disk holds. */
    public enum Disk implements Token {
        /** A log, or nobody can say yet. */
        UNKNOWN,
        /** Nothing, and the sender knows that no other disk holds the group either: it founds the next one with all others that say so. */
        NEW,
        /** Not one entry: its peer waits to be taken in. */
        WAITING,
        /** A log that is about to be deleted for good: the group lets this voter go before it ends. */
        ENDING
    }
}
