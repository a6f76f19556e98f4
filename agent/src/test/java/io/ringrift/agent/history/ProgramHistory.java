package io.ringrift.agent.history;

import io.ringrift.agent.history.programs.Launcher;
import io.ringrift.agent.history.programs.Shape;
import io.ringrift.agent.history.programs.Witness;
import io.ringrift.agent.history.programs.WitnessCheck;
import io.ringrift.agent.history.programs.WitnessEntry.Guard;
import io.ringrift.agent.process.AgentProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Runs users' programs with {@code lead} and locks under faults, and judges what they write to a witness.
 * {@code bench/run programs} starts it. It needs root and a network namespace of its own.
 */
final class ProgramHistory {
    private static final int AGENTS = 5;
    private static final int VIOLATIONS_SHOWN = 40;

    private final Path repository =
            Path.of(System.getProperty("ringrift.root", "..")).toAbsolutePath();
    private List<Path> jars = List.of(AgentProcess.jar());
    private Duration length = Duration.ofMinutes(1);
    private long seed = System.nanoTime() % 1_000_000;
    private List<Shape> shapes = Shape.under(Guard.LEAD);

    private ProgramHistory() {}

    public static void main(String[] arguments) throws IOException {
        ProgramHistory history = new ProgramHistory();
        for (int i = 0; i < arguments.length; i += 2) {
            history.set(arguments[i], i + 1 < arguments.length ? arguments[i + 1] : "");
        }
        System.exit(history.run() ? 0 : 1);
    }

    private void set(String option, String value) {
        switch (option) {
            case "--seconds" -> length = Duration.ofSeconds(Long.parseLong(value));
            case "--minutes" -> length = Duration.ofMinutes(Long.parseLong(value));
            case "--seed" -> seed = Long.parseLong(value);
            case "--beside" -> jars = List.of(Path.of(value).toAbsolutePath(), AgentProcess.jar());
            case "--shapes" ->
                shapes = Arrays.stream(value.split(","))
                        .map(ProgramHistory::leadShape)
                        .toList();
            default ->
                throw new IllegalArgumentException(
                        option + " is unknown. Use --seconds, --minutes, --seed, --beside or --shapes.");
        }
    }

    private static Shape leadShape(String name) {
        List<Shape> known = Shape.under(Guard.LEAD);
        return known.stream()
                .filter(shape -> shape.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("--shapes has " + name + ". Choose from " + known));
    }

    private boolean run() throws IOException {
        Path directory = Files.createTempDirectory("ringrift-programs");
        System.out.printf("seed %d, %d agents; the witness and all logs are in %s%n", seed, AGENTS, directory);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        Launcher launcher = new Launcher(repository, directory, HistoryCluster.TOKEN);
        Counts counts = new Counts();
        try (Namespaces networks = new Namespaces(AGENTS);
                HistoryCluster cluster = new HistoryCluster(
                        directory, AGENTS, networks, new Versions(jars, new SplittableRandom(~seed)));
                Witness witness = new Witness(directory);
                ProgramPods pods = new ProgramPods(cluster, networks, launcher, witness)) {
            PlannedChanges changes = new PlannedChanges(cluster, counts, pods::report);
            new ProgramSchedule(cluster, networks, pods, new SplittableRandom(seed), counts, changes)
                    .run(shapes, length);
            System.out.println(counts.toString().lines().toList().getLast());
            return report(witness, pods.violations());
        }
    }

    private boolean report(Witness witness, List<String> ofProcesses) {
        List<String> violations = new ArrayList<>(ofProcesses);
        for (Guard guard : Guard.values()) {
            WitnessCheck.Result result = witness.result(guard);
            System.out.printf(
                    "%s: %d writes accepted, %d fenced off, idle for at most %.1f s after a fault; runs: %s%n",
                    guard,
                    result.accepted(),
                    result.rejected(),
                    result.longestIdle().toMillis() / 1e3,
                    result.runs());
            violations.addAll(result.violations());
            (guard == Guard.LEAD ? shapes : Shape.under(guard))
                    .stream()
                            .filter(shape -> !result.runs().containsKey(shape))
                            .forEach(shape -> violations.add(shape + " never ran"));
        }
        violations.stream().limit(VIOLATIONS_SHOWN).forEach(System.out::println);
        System.out.printf("seed %d, violations: %d%n", seed, violations.size());
        return violations.isEmpty();
    }
}
