package io.ringrift.agent.ratis.corrections;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/**
 * Refuses a snapshot while the one before it is being read. Ratis would take all of its parts, pause the paused state
 * machine again, and log that as an error.
 */
public final class OverlappingSnapshot {
    /** Leaders recognize this text, so it never changes. */
    private static final String REFUSAL = "it is still reading an earlier snapshot";

    private OverlappingSnapshot() {}

    /** Throws if the leader has to try again later. */
    static void refuse(RaftServer.Division follower) throws IOException {
        if (follower.getStateMachine().getLifeCycleState() == LifeCycle.State.PAUSED) {
            throw new IOException(REFUSAL);
        }
    }

    /** An empty first part of the same snapshot. Once the follower has read that, it answers ALREADY_INSTALLED. */
    public static InstallSnapshotRequestProto probe(InstallSnapshotRequestProto part) {
        return part.toBuilder()
                .setSnapshotChunk(part.getSnapshotChunk().toBuilder()
                        .clearFileChunks()
                        .setRequestIndex(0)
                        .setDone(false))
                .build();
    }

    /** Whether a request has failed because of {@link #refuse} at the follower. */
    public static boolean isRefusal(IOException failure) {
        return String.valueOf(failure.getMessage()).contains(REFUSAL);
    }
}
