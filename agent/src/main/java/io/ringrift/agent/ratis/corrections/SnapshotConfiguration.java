package io.ringrift.agent.ratis.corrections;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorageImpl;

/**
 * Lets a snapshot change a follower's voters only when it replaces the log. Each part carries the sender's latest
 * configuration, and Ratis adopts that even from a part that it refuses. The follower would return to former voters,
 * who could elect a second leader.
 *
 * <p>That configuration may be newer than the snapshot. Ratis would then drop it with the next entry, so it gets the
 * snapshot's index. Using it early is safe: each of its majorities has a voter with the last committed configuration,
 * who refuses a candidate that lacks that entry.
 */
final class SnapshotConfiguration {
    private SnapshotConfiguration() {}

    /** Returns the request to pass to Ratis. Call it after {@link LogBeforeSnapshot#reconcile}. */
    static InstallSnapshotRequestProto prepare(RaftServer.Division follower, InstallSnapshotRequestProto request)
            throws IOException {
        long snapshotIndex = request.getSnapshotChunk().getTermIndex().getIndex();
        boolean replacesLog = request.getSnapshotChunk().getDone()
                && request.getLeaderTerm() >= follower.getInfo().getCurrentTerm()
                && snapshotIndex > follower.getRaftLog().getLastCommittedIndex();
        if (!replacesLog || !request.hasLastRaftConfigurationLogEntryProto()) {
            return request.toBuilder().clearLastRaftConfigurationLogEntryProto().build();
        }
        LogEntryProto sent = request.getLastRaftConfigurationLogEntryProto();
        LogEntryProto voters = sent.toBuilder()
                .setIndex(Math.min(sent.getIndex(), snapshotIndex))
                .build();
        // Ratis stores the voters after the snapshot, so a crash in between would leave the former ones.
        ((RaftStorageImpl) follower.getRaftStorage()).writeRaftConfiguration(voters);
        return request.toBuilder().setLastRaftConfigurationLogEntryProto(voters).build();
    }
}
