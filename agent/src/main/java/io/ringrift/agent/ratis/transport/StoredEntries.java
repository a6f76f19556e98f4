package io.ringrift.agent.ratis.transport;

import io.ringrift.agent.raft.DiskStall;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.server.raftlog.RaftLog;

/** How much of a peer's log is on its disk. Thread-safe. */
final class StoredEntries {
    private static final long LOOK_MILLIS = 10;
    private static final Executor SOON =
            CompletableFuture.delayedExecutor(LOOK_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);

    private volatile Installed installed = new Installed(RaftLog.INVALID_LOG_INDEX, RaftLog.INVALID_LOG_INDEX);

    private record Installed(long flushed, long last) {}

    /** A leader's snapshot was just installed. Ratis then counts only that as written, though the log may be longer, until it writes again. */
    void snapshotInstalled(RaftLog log) {
        installed = new Installed(log.getFlushIndex(), log.getNextIndex() - 1);
    }

    /** Of the last entry that is there. */
    long index(RaftLog log) {
        long flushed = log.getFlushIndex();
        Installed latest = installed;
        return flushed == latest.flushed ? Math.max(flushed, latest.last) : flushed;
    }

    /**
     * Holds a follower's reply back until the entries that it confirms are there. Ratis does that itself the first time they come. Those that are sent again,
     * over a new connection, it finds in memory and confirms at once, and the leader would acknowledge what only its own disk holds.
     *
     * @return fails if the disk hangs; the leader then sends the entries once more
     */
    CompletableFuture<AppendEntriesReplyProto> whenStored(AppendEntriesReplyProto reply, RaftLog log) {
        return whenStored(reply, log, DiskStall.LIMIT.toMillis());
    }

    private CompletableFuture<AppendEntriesReplyProto> whenStored(
            AppendEntriesReplyProto reply, RaftLog log, long millisLeft) {
        if (reply.getResult() != AppendEntriesReplyProto.AppendResult.SUCCESS || reply.getMatchIndex() <= index(log)) {
            return CompletableFuture.completedFuture(reply);
        }
        return millisLeft <= 0
                ? CompletableFuture.failedFuture(new IOException("its disk " + DiskStall.WORDS))
                : CompletableFuture.supplyAsync(() -> millisLeft - LOOK_MILLIS, SOON)
                        .thenCompose(left -> whenStored(reply, log, left));
    }
}
