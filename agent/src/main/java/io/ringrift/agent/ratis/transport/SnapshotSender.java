package io.ringrift.agent.ratis.transport;

import io.ringrift.agent.ratis.corrections.OverlappingSnapshot;
import io.ringrift.agent.ratis.storage.SnapshotArchive;
import io.ringrift.agent.ratis.storage.SnapshotFiles;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.statemachine.SnapshotInfo;

/** Sends a leader's snapshot to one follower whose next entries are purged. That blocks the appender's own thread. */
final class SnapshotSender {
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(20);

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
            SnapshotArchive.Transfer transfer = ((SnapshotFiles)
                            appender.getServer().getStateMachine().getStateMachineStorage())
                    .transfer(snapshot);
            if (!sendParts(transfer)) {
                return false;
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

    /** Returns whether the follower has the snapshot now. */
    private boolean sendParts(SnapshotArchive.Transfer transfer) throws IOException {
        String id = UUID.randomUUID().toString();
        Iterator<InstallSnapshotRequestProto> parts =
                appender.newInstallSnapshotRequests(id, transfer.whole()).iterator();
        InstallSnapshotRequestProto part = parts.next();
        while (true) {
            CompletableFuture<InstallSnapshotReplyProto> pending = send(part, transfer);
            // Both sides compute a slow checksum of each part, so the next is read meanwhile.
            Optional<InstallSnapshotRequestProto> next = parts.hasNext() ? Optional.of(parts.next()) : Optional.empty();
            InstallSnapshotReplyProto reply = await(part, pending);
            if (!reply.getServerReply().getSuccess()) {
                refused(reply);
                return false;
            }
            if (reply.getResult() == InstallSnapshotResult.ALREADY_INSTALLED) {
                return true;
            }
            if (next.isEmpty()) {
                return !isNewcomer() || awaitRead(OverlappingSnapshot.probe(part), transfer);
            }
            part = next.get();
        }
    }

    private boolean isNewcomer() {
        return appender.getLeaderState().isFollowerBootstrapping(appender.getFollower());
    }

    /** Ratis would make the newcomer a voter at once. Writes and leases could then depend on it while it is busiest. */
    private boolean awaitRead(InstallSnapshotRequestProto probe, SnapshotArchive.Transfer transfer) throws IOException {
        while (appender.isRunning()) {
            try {
                return await(probe, send(probe, transfer)).getResult() == InstallSnapshotResult.ALREADY_INSTALLED;
            } catch (IOException failed) {
                if (!OverlappingSnapshot.isRefusal(failed)) {
                    throw failed;
                }
                appender.getFollower().updateLastRpcResponseTime();
                LockSupport.parkNanos(PROBE_INTERVAL.toNanos());
            }
        }
        return false;
    }

    private CompletableFuture<InstallSnapshotReplyProto> send(
            InstallSnapshotRequestProto part, SnapshotArchive.Transfer transfer) {
        transfer.progress().run();
        appender.getFollower().updateLastRpcSendTime(false);
        return rpc.sendPart(part);
    }

    private InstallSnapshotReplyProto await(
            InstallSnapshotRequestProto part, CompletableFuture<InstallSnapshotReplyProto> pending) throws IOException {
        InstallSnapshotReplyProto reply = PeerRpc.awaitInstalled(part, pending);
        appender.getFollower().updateLastRpcResponseTime();
        return reply;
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
