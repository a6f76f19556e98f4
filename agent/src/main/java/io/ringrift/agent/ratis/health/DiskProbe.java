package io.ringrift.agent.ratis.health;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ringrift.agent.raft.health.VoterComparison;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Times the sync of one byte beside Raft's log. Unlike the log's own syncs, that is the same work on every voter, and it
 * also happens in an idle cluster. Thread-safe.
 */
final class DiskProbe {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** A slow sync is repeated soon, so that a single one does not count for long. */
    private static final Duration RETRY = Duration.ofMillis(250);

    private final System.Logger log = System.getLogger(DiskProbe.class.getName());
    private final Path file;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("raft-disk-probe").unstarted(this::run);
    private volatile OptionalLong beganNanos = OptionalLong.empty();
    private volatile long lastNanos;
    private volatile boolean closed;

    DiskProbe(Path directory) {
        file = directory.resolve("sync-probe");
    }

    void start() {
        thread.start();
    }

    /** The time of the last sync, or of the one under way if that is longer. */
    long syncMillis() {
        long now = System.nanoTime();
        return TimeUnit.NANOSECONDS.toMillis(Math.max(now - beganNanos.orElse(now), lastNanos));
    }

    /** An interrupt would wait for a hanging disk, so the thread closes the file itself. */
    void close() {
        closed = true;
        LockSupport.unpark(thread);
    }

    private void run() {
        while (pause()) {
            // The file is unlinked at once, so a crash leaves nothing behind.
            try (FileChannel channel = FileChannel.open(file, CREATE, WRITE, DELETE_ON_CLOSE)) {
                do {
                    sync(channel);
                } while (pause());
            } catch (IOException refused) {
                // Raft itself reports a disk that is full or fails.
                log.log(Level.DEBUG, "[Raft] Failed to probe the disk: {0}", refused.toString());
                lastNanos = 0;
            }
        }
    }

    private void sync(FileChannel channel) throws IOException {
        long began = System.nanoTime();
        beganNanos = OptionalLong.of(began);
        try {
            channel.write(ByteBuffer.allocate(1), 0);
            channel.force(false);
            lastNanos = System.nanoTime() - began;
        } finally {
            beganNanos = OptionalLong.empty();
        }
    }

    /** Returns whether to go on. */
    private boolean pause() {
        if (!closed) {
            LockSupport.parkNanos((lastNanos < VoterComparison.SLOW_SYNC.toNanos() ? INTERVAL : RETRY).toNanos());
        }
        return !closed;
    }
}
