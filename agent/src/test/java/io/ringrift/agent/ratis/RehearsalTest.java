package io.ringrift.agent.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.sim.Configs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RehearsalTest {
    @TempDir
    Path disk;

    @Test
    void bothLeadAndNothingIsLeftBehind() throws IOException {
        Path root = disk.resolve("rehearsal");
        // Of a process that was killed while it rehearsed.
        Files.createDirectories(root.resolve("first/raft"));
        Files.writeString(root.resolve("first/raft/peer.json"), "{");

        assertThat(Rehearsal.run(root, Configs.of("a").build(), new SplittableRandom(1)))
                .isTrue();

        assertThat(disk).isEmptyDirectory();
    }
}
