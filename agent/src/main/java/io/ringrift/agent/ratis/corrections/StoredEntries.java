package io.ringrift.agent.ratis.corrections;

import io.ringrift.agent.raft.DiskStall;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.server.raftlog.RaftLog;

/** Lets a follower confirm only entries that are on its disk. */
final class StoredEntries {
    private static final long LOOK_MILLIS = 10;
    private static final Executor SOON =
            CompletableFuture.delayedExecutor(LOOK_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);

    private StoredEntries() {}

    /**
     * Holds a follower's reply back until the entries that it confirms are there. Ratis does that itself the first time they come. Those that are sent again,
     * over a new connection, it finds in memory and confirms at once, and the leader would acknowledge what only its own disk holds.
     *
     * @return fails if the disk hangs; the leader then sends the entries once more
     */
    static CompletableFuture<AppendEntriesReplyProto> whenStored(AppendEntriesReplyProto reply, RaftLog log) {
        return whenStored(withStoredCommit(reply, log), log, DiskStall.LIMIT.toMillis());
    }

    /** Ratis commits only what is on the disk, but may answer with the leader's index. {@link MatchIndex} relies on it. */
    private static AppendEntriesReplyProto withStoredCommit(AppendEntriesReplyProto reply, RaftLog log) {
        long committed = log.getLastCommittedIndex();
        return reply.getFollowerCommit() > committed
                ? reply.toBuilder().setFollowerCommit(committed).build()
                : reply;
    }

    private static CompletableFuture<AppendEntriesReplyProto> whenStored(
            AppendEntriesReplyProto reply, RaftLog log, long millisLeft) {
        if (reply.getResult() != AppendEntriesReplyProto.AppendResult.SUCCESS
                || reply.getMatchIndex() <= log.getFlushIndex()) {
            return CompletableFuture.completedFuture(reply);
        }
        return millisLeft <= 0
                ? CompletableFuture.failedFuture(new IOException("its disk " + DiskStall.WORDS))
                : CompletableFuture.supplyAsync(() -> millisLeft - LOOK_MILLIS, SOON)
                        .thenCompose(left -> whenStored(reply, log, left));
    }
}
