package io.ringrift.agent.history.programs;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The processes of one program beside an agent, which are stopped and restarted as a kubelet would. Thread-safe. */
public final class Container implements AutoCloseable {
    private static final Duration TERMINATION_GRACE = Duration.ofSeconds(20);

    private final Launcher launcher;
    private final String node;
    private final List<String> within;
    private final Consumer<String> violations;
    private final List<Process> processes = new ArrayList<>();
    private Shape shape;

    public Container(Launcher launcher, String node, List<String> within, Consumer<String> violations) {
        this.launcher = launcher;
        this.node = node;
        this.within = within;
        this.violations = violations;
    }

    /** Ends the present program with SIGTERM, if there is one, and starts another. */
    public synchronized void run(Shape next) {
        processes.forEach(Process::destroy);
        for (Process process : processes) {
            process.onExit()
                    .completeOnTimeout(process, TERMINATION_GRACE.toSeconds(), TimeUnit.SECONDS)
                    .join();
            if (process.isAlive()) {
                violations.accept(
                        "%s on %s outlived SIGTERM by %d s".formatted(shape, node, TERMINATION_GRACE.toSeconds()));
            }
        }
        close();
        shape = next;
        for (int i = shape == Shape.PYTHON_TWO_PROCESSES ? 2 : 1; i > 0; i--) {
            processes.add(launcher.start(shape, node, within));
        }
    }

    public synchronized Shape shape() {
        return shape;
    }

    public synchronized void restart() {
        run(shape);
    }

    /** Tells a server to replace its workers. */
    public synchronized void reload() {
        processes.forEach(process -> output(List.of("kill", "-HUP", Long.toString(process.pid()))));
    }

    /** Whether each process has started up far enough to have a connection, which can only be to its agent. */
    public synchronized boolean isConnected() {
        List<String> command = new ArrayList<>(within);
        command.addAll(List.of("ss", "--tcp", "--numeric", "--processes"));
        String sockets = output(command);
        return processes.stream()
                .allMatch(process ->
                        withDescendants(process).anyMatch(each -> sockets.contains("pid=" + each.pid() + ",")));
    }

    /** Only {@code ringrift lock} is meant to exit by itself. */
    public synchronized void restartIfExited() {
        processes.stream().filter(process -> !process.isAlive()).findFirst().ifPresent(exited -> {
            if (shape != Shape.COMMAND_LOCK) {
                violations.accept("%s on %s exited with status %d".formatted(shape, node, exited.exitValue()));
            }
            restart();
        });
    }

    /** Signals the processes and their descendants. Some may have exited meanwhile, so the status is ignored. */
    public synchronized void signal(String name) {
        List<String> command = new ArrayList<>(List.of("kill", "-" + name));
        processes.stream()
                .filter(Process::isAlive)
                .flatMap(Container::withDescendants)
                .forEach(process -> command.add(Long.toString(process.pid())));
        if (command.size() > 2) {
            output(command);
        }
    }

    private static Stream<ProcessHandle> withDescendants(Process process) {
        return Stream.concat(Stream.of(process.toHandle()), process.descendants());
    }

    private static String output(List<String> command) {
        try (InputStream printed = new ProcessBuilder(command).start().getInputStream()) {
            return new String(printed.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills all processes. They are stopped first, so that no new child escapes. */
    @Override
    public synchronized void close() {
        signal("STOP");
        signal("KILL");
        processes.forEach(process -> process.onExit().join());
        processes.clear();
    }
}
