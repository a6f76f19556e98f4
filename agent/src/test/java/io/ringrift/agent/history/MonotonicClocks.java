package io.ringrift.agent.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Stops the monotonic clocks of running agents, with {@code stopped-clock.c}. Thread-safe. */
final class MonotonicClocks {
    private final Path library;
    private final Map<String, Long> stoppedUntil = new ConcurrentHashMap<>();

    MonotonicClocks(Path directory) {
        library = NativeCode.compile("stopped-clock", directory, "-O2", "-shared", "-fPIC", "-ldl");
    }

    /** Adds what the agent of this node has to be started with. */
    void install(String nodeId, Map<String, String> environment) {
        environment.put("STOPPED_CLOCK_FILE", write(nodeId, 0).toString());
        environment.merge("LD_PRELOAD", library.toString(), (others, own) -> own + ":" + others);
    }

    void stop(String nodeId) {
        stoppedUntil.put(nodeId, Long.MAX_VALUE);
        write(nodeId, 1);
    }

    /** The clock jumps to the right time. */
    void resume(String nodeId) {
        write(nodeId, 0);
        stoppedUntil.put(nodeId, System.nanoTime());
    }

    /** Whether the node's clock has been right since this reading of {@link System#nanoTime}. */
    boolean hasRunSince(String nodeId, long nanos) {
        return stoppedUntil.getOrDefault(nodeId, Long.MIN_VALUE) < nanos;
    }

    /** The agent maps the file, so it is neither truncated nor replaced. */
    private Path write(String nodeId, int stopped) {
        try {
            Path file = library.resolveSibling("clock-stopped-" + nodeId);
            return Files.write(file, new byte[] {(byte) stopped}, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
