package io.ringrift.agent.history.programs;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Starts a program of any shape. */
public final class Launcher {
    static final int GRACE_SECONDS = 2;
    static final int TTL_SECONDS = 10;

    private final Path scripts;
    private final String python;
    private final Path directory;
    private final Map<String, String> environment;

    public Launcher(Path repository, Path directory, String credential) {
        this.directory = directory;
        scripts = repository.resolve("clients/python/tests/history");
        python = System.getProperty("ringrift.python", "python3");
        environment = Map.of(
                "RINGRIFT_CLUSTER_AUTH_TOKEN", credential,
                "PYTHONPATH", repository.resolve("clients/python/src").toString(),
                "WITNESS", Witness.in(directory).toString(),
                "WRITER", scripts.resolve("writer.sh").toString(),
                "HISTORY_PID", Long.toString(ProcessHandle.current().pid()),
                "GRACE", Integer.toString(GRACE_SECONDS),
                "TTL", Integer.toString(TTL_SECONDS));
    }

    /** @param within the command that enters the node's network, where its agent has the default address */
    Process start(Shape shape, String node, List<String> within) {
        ProcessBuilder builder = new ProcessBuilder(
                Stream.concat(within.stream(), command(shape).stream()).toList());
        builder.environment().keySet().removeIf(key -> key.startsWith("RINGRIFT_"));
        builder.environment().putAll(environment);
        builder.environment().putAll(Map.of("SHAPE", shape.name(), "RINGRIFT_NODE_ID", node));
        File log = directory.resolve(node).resolve(shape + ".log").toFile();
        try {
            return builder.redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> command(Shape shape) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return switch (shape) {
            case COMMAND_LEAD -> ringrift("lead");
            case COMMAND_FENCED -> ringrift("lead", "--fenced");
            case COMMAND_LOCK -> ringrift("lock", "history", "--ttl=" + TTL_SECONDS);
            default ->
                shape.name().startsWith("JAVA_")
                        ? List.of(
                                java,
                                "-Xmx32m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                JavaPrograms.class.getName())
                        : List.of(python, scripts.resolve("programs.py").toString());
        };
    }

    private List<String> ringrift(String... arguments) {
        List<String> command = new ArrayList<>(List.of(python, "-m", "ringrift"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--grace=" + GRACE_SECONDS, "--", environment.get("WRITER")));
        return command;
    }
}
