package io.ringrift.agent.output.io;

import io.ringrift.agent.config.AgentConfig;
import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.output.AttemptKey;
import io.ringrift.agent.output.Eviction;
import io.ringrift.agent.output.Eviction.Fate;
import io.ringrift.agent.output.Stored;
import io.ringrift.agent.output.VoterRequest;
import io.ringrift.agent.raft.DiskUse;
import io.ringrift.agent.ratis.storage.DiskShare;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.StateLog;
import io.ringrift.agent.state.forward.StateLogException;
import io.ringrift.agent.telemetry.RateLimitedLog;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * This voter's share of all job output, within its size and the space that Raft can spare. The disk is used by one
 * thread of its own, so a disk that hangs holds up nothing else. Thread-safe; callers bound what they submit.
 */
final class OutputStore {
    /** Each file takes some heap and an inode. */
    private static final int MAX_FILES = 16_384;

    /** How often the output of items that are gone is looked for. */
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(30);

    private final Supplier<AgentView> view;
    private final Supplier<Duration> clock;
    private final StateLog log;
    private final Path dataDir;
    private final Path directory;
    private final RateLimitedLog warnings;
    private final AtomicBoolean tidying = new AtomicBoolean();
    private final Executor thread = new ThreadPoolExecutor(
            0,
            1,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name("ringrift-output").daemon().factory());
    private OutputFiles files;
    private long limit;
    private Duration sweptAt = Duration.ZERO;
    private volatile long bytes;
    private volatile boolean scanned;

    OutputStore(Supplier<AgentView> view, Supplier<Duration> clock, StateLog log, Path dataDir) {
        this.view = view;
        this.clock = clock;
        this.log = log;
        this.dataDir = dataDir;
        this.directory = dataDir.resolve("output");
        this.warnings = new RateLimitedLog(System.getLogger(OutputStore.class.getName()), clock, 1);
    }

    /** What the files take on the disk. */
    long bytes() {
        return bytes;
    }

    /** Fails with an {@link IOException} if the disk does, or has no room for output. */
    CompletableFuture<Stored> answer(VoterRequest request) {
        CompletableFuture<Stored> answer = new CompletableFuture<>();
        thread.execute(() -> {
            try {
                answer.complete(
                        switch (request) {
                            case VoterRequest.Append append -> append(append);
                            case VoterRequest.Read read -> open().read(read.key(), read.offset());
                        });
            } catch (IOException | RuntimeException failed) {
                warn(failed);
                answer.completeExceptionally(failed);
            }
        });
        return answer;
    }

    /** Follows the free space and the configuration. Call it about once a second. */
    void tidy() {
        boolean mayHaveFiles = bytes > 0 || (!scanned && view.get().raft().enabled());
        if (mayHaveFiles && tidying.compareAndSet(false, true)) {
            thread.execute(() -> {
                try {
                    open();
                    limit = limit();
                    evict(clock.get().minus(sweptAt).compareTo(SWEEP_INTERVAL) >= 0);
                } catch (IOException failed) {
                    warn(failed);
                } finally {
                    tidying.set(false);
                }
            });
        }
    }

    private Stored append(VoterRequest.Append append) throws IOException {
        if (open().count() == 0) {
            limit = limit();
        }
        if (limit == 0) {
            throw new IOException("the remaining space is reserved for Raft; expand the volume");
        }
        try {
            files.append(append.key(), append.content(), System.currentTimeMillis());
        } finally {
            evict(false);
        }
        return Stored.NOTHING;
    }

    private OutputFiles open() throws IOException {
        if (files == null) {
            files = new OutputFiles(directory);
            bytes = files.bytes();
            limit = limit();
            scanned = true;
        }
        return files;
    }

    /** Output takes only half of what Raft can spare, so the state can grow fast between two looks at the disk. */
    private long limit() throws IOException {
        AgentView seen = view.get();
        AgentConfig.Output wanted = seen.config().output();
        long raftBytes = seen.raft()
                .peer()
                .flatMap(AgentView.RaftPeer::diskUse)
                .map(DiskUse::usedBytes)
                .orElse(0L);
        long free = dataDir.toFile().getUsableSpace();
        long spare = new DiskShare(
                        free + files.bytes(),
                        raftBytes,
                        size(ReplicatedState::bytes),
                        size(state -> state.finished().bytes()))
                .spare();
        return Math.min(wanted.isStored() ? wanted.sizeBytes() : 0, spare / 2);
    }

    /** Makes a tenth more room than needed, because each choice looks at all files. */
    private void evict(boolean sweep) throws IOException {
        try {
            boolean tooMany = files.count() > MAX_FILES;
            boolean full = tooMany || files.bytes() > limit;
            if (full || sweep) {
                sweptAt = clock.get();
                long room = full ? Math.min(limit, files.bytes()) / 10 * 9 : limit;
                List<Eviction.Candidate> candidates = files.candidates(this::fate);
                for (Eviction.Candidate chosen : Eviction.choose(candidates, room)) {
                    files.remove(chosen.key());
                }
            }
        } finally {
            bytes = files.bytes();
        }
    }

    private Fate fate(AttemptKey key) {
        try {
            return log.readLocal(
                    state -> Fate.of(key, state.work().find(key.item().id()), state.nowMillis()));
        } catch (StateLogException noPeerHere) {
            // Raft may be switched on again, and then the items are back.
            return Fate.FAILED;
        }
    }

    private long size(Function<ReplicatedState, Long> what) {
        try {
            return log.readLocal(what);
        } catch (StateLogException noPeerHere) {
            return 0;
        }
    }

    private void warn(Exception failed) {
        warnings.log(Level.WARNING, "disk", () -> "[Output] Job output is not kept in " + directory + ": " + failed);
    }
}
