package io.ringrift.agent.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;

/** Delays the syncs of running agents, with {@code slow-disk.c}. Needs a C compiler. */
final class SlowDisks {
    static final Duration HANGING = Duration.ofDays(1);

    private final Path program;

    SlowDisks(Path directory) {
        program = NativeCode.compile("slow-disk", directory);
    }

    /** The command that runs another one on the disk of this node. */
    List<String> within(String nodeId) {
        return List.of(program.toString(), setting(nodeId).toString());
    }

    /** This also applies to the syncs that are waiting, so zero releases them. */
    void delay(String nodeId, Duration eachSync) {
        try {
            Path written = Files.writeString(setting(nodeId + ".new"), Long.toString(eachSync.toMillis()));
            Files.move(written, setting(nodeId), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path setting(String nodeId) {
        return program.resolveSibling("sync-delay-" + nodeId);
    }
}
