package io.ringrift.agent.ratis.corrections;

import io.ringrift.agent.state.backup.StateMemory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;

/**
 * Keeps a follower from taking entries faster than it applies them. Ratis holds each in the heap until then, so a
 * follower that reads a snapshot or catches up could run out of memory. A leader sends more entries only after the
 * reply to the last ones, and its heartbeats go on meanwhile. Thread-safe.
 */
final class ApplyBacklog {
    /** Ratis caches the newest segment of the log anyway. */
    private static final long MAX_BYTES =
            StateMemory.logSegmentBytes(Runtime.getRuntime().maxMemory());

    /** The objects that Ratis keeps for each entry take about this much. */
    private static final int ENTRY_OVERHEAD = 512;

    private static final Executor SOON = CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS, Runnable::run);

    private final Deque<Batch> unapplied = new ArrayDeque<>();
    private long bytes;

    private record Batch(long lastIndex, long bytes) {}

    /** Counts entries that the follower has taken. Completes when it has room for more. */
    CompletableFuture<Void> add(RaftServer.Division follower, List<LogEntryProto> entries) {
        count(entries);
        CompletableFuture<Void> room = new CompletableFuture<>();
        completeWhenFree(follower, room);
        return room;
    }

    private synchronized void count(List<LogEntryProto> entries) {
        // Entries that come again, or replace others, count once.
        while (!unapplied.isEmpty()
                && unapplied.getLast().lastIndex() >= entries.getFirst().getIndex()) {
            bytes -= unapplied.removeLast().bytes();
        }
        long added = 0;
        for (LogEntryProto entry : entries) {
            added += entry.getSerializedSize() + ENTRY_OVERHEAD;
        }
        unapplied.add(new Batch(entries.getLast().getIndex(), added));
        bytes += added;
    }

    private void completeWhenFree(RaftServer.Division follower, CompletableFuture<Void> room) {
        DivisionInfo info = follower.getInfo();
        long applied = info.getLastAppliedIndex();
        // If nothing committed is left to apply, the next commit may depend on this very reply.
        if (bytesAfter(applied) <= MAX_BYTES
                || !info.isAlive()
                || applied >= follower.getRaftLog().getLastCommittedIndex()) {
            room.complete(null);
        } else {
            SOON.execute(() -> completeWhenFree(follower, room));
        }
    }

    private synchronized long bytesAfter(long applied) {
        while (!unapplied.isEmpty() && unapplied.getFirst().lastIndex() <= applied) {
            bytes -= unapplied.removeFirst().bytes();
        }
        return bytes;
    }
}
