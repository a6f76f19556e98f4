package io.ringrift.agent.ratis.transport;

import io.ringrift.agent.ratis.storage.SnapshotArchive;
import io.ringrift.agent.ratis.storage.SnapshotFiles;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.statemachine.SnapshotInfo;

/** Sends a leader's snapshot to one follower whose next entries are purged. That blocks the appender's own thread. */
final class SnapshotSender {
    private final System.Logger log = System.getLogger(SnapshotSender.class.getName());
    private final PeerRpc rpc;
    private final LogAppender appender;
    private boolean snapshotDelayed;

    SnapshotSender(PeerRpc rpc, LogAppender appender) {
        this.rpc = rpc;
        this.appender = appender;
    }

    /** Whether entries can follow: the follower needs no snapshot, or has it now. */
    boolean sendIfNeeded() {
        SnapshotInfo snapshot = appender.shouldInstallSnapshot();
        return snapshot == null || install(snapshot);
    }

    private boolean install(SnapshotInfo snapshot) {
        FollowerInfo follower = appender.getFollower();
        try {
            String id = UUID.randomUUID().toString();
            SnapshotArchive.Transfer transfer = ((SnapshotFiles)
                            appender.getServer().getStateMachine().getStateMachineStorage())
                    .transfer(snapshot);
            for (InstallSnapshotRequestProto part : appender.newInstallSnapshotRequests(id, transfer.whole())) {
                transfer.progress().run();
                follower.updateLastRpcSendTime(false);
                InstallSnapshotReplyProto reply = rpc.installSnapshot(part);
                follower.updateLastRpcResponseTime();
                if (!reply.getServerReply().getSuccess()) {
                    refused(reply);
                    return false;
                }
            }
            follower.setSnapshotIndex(snapshot.getTermIndex().getIndex());
            follower.setAttemptedToInstallSnapshot();
            snapshotDelayed = false;
            log.log(
                    Level.INFO,
                    "[Raft] {0} has received the snapshot at {1}",
                    appender.getFollowerId(),
                    snapshot.getTermIndex());
            return true;
        } catch (IOException | RuntimeException failed) {
            delayed(failed.getMessage());
            return false;
        }
    }

    /** It is tried again with the next heartbeat. */
    private void delayed(String why) {
        if (!snapshotDelayed) {
            snapshotDelayed = true;
            log.log(
                    Level.INFO,
                    "[Raft] Failed to send the snapshot to {0}, retrying: {1}",
                    appender.getFollowerId(),
                    why);
        }
    }

    private void refused(InstallSnapshotReplyProto reply) {
        delayed("it answered " + reply.getResult());
        if (reply.getResult() == InstallSnapshotResult.NOT_LEADER) {
            appender.onFollowerTerm(reply.getTerm());
        }
    }
}
