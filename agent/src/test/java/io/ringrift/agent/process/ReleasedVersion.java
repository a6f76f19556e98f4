package io.ringrift.agent.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;

/** The last release, built from the repository's history and kept in a cache by {@code hack/released}. */
public final class ReleasedVersion {
    private ReleasedVersion() {}

    /** The first call on a machine takes a minute. */
    public static Path agentJar() {
        assumeTrue(run("../hack/probe", "history").isPresent(), "needs the released commit");
        return Path.of(run("../hack/released", "agent")
                .orElseThrow(() -> new IllegalStateException("hack/released failed: it says above why")));
    }

    /** Returns what the command printed, unless it failed. */
    private static Optional<String> run(String... command) {
        try {
            Process script = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            String printed = script.inputReader().readAllAsString().strip();
            return script.onExit().join().exitValue() == 0 ? Optional.of(printed) : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
