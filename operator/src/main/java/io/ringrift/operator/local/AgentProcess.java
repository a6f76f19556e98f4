package io.ringrift.operator.local;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.ringrift.operator.agents.AgentEndpoint;
import io.ringrift.operator.rollout.config.RuntimeConfig;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.DatagramSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** One member's agent, which may be killed and started again with its disk. Thread-safe. */
final class AgentProcess {
    private final String name;
    private final int ordinal;
    private final Ports ports;
    private final Path directory;

    private Optional<Process> process = Optional.empty();
    private Optional<DatagramSocket> blocker = Optional.empty();
    private Instant started = Instant.EPOCH;
    private boolean listening;
    private boolean frozen;

    AgentProcess(String name, int ordinal, Ports ports, StateDirectory state) {
        this.name = name;
        this.ordinal = ordinal;
        this.ports = ports;
        this.directory = state.path().resolve(name);
    }

    String name() {
        return name;
    }

    int port() {
        return ports.http(ordinal);
    }

    /** Empty while it does not run. */
    synchronized Optional<Long> pid() {
        return process.map(Process::pid);
    }

    synchronized long runningPid() {
        return running().pid();
    }

    synchronized boolean isFrozen() {
        return frozen;
    }

    synchronized void start(ProcessGuard guard, String jar, String cluster, RuntimeConfig config) throws IOException {
        if (Ports.listens(port())) {
            throw new LocalException(name + " cannot start, because another program listens on port " + port());
        }
        var program = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:CompileThresholdScaling=3",
                        // Verifying the classes of our own jar only delays the start.
                        "-XX:+IgnoreUnrecognizedVMOptions",
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:-BytecodeVerificationRemote",
                        "-XX:-UsePerfData",
                        "-XX:+ExitOnOutOfMemoryError",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-Djava.io.tmpdir=" + Files.createDirectories(directory),
                        "-Dvertx.disableDnsResolver=true",
                        "-jar",
                        jar)
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(log().toFile()));
        Map<String, String> environment = program.environment();
        // The user's shell may be set up for a real cluster, or run in a pod.
        environment.keySet().removeIf(key -> key.matches("(RINGRIFT|RAFT|KUBERNETES)_.*"));
        environment.putAll(Map.of(
                "RINGRIFT_NODE_ID", name,
                "RINGRIFT_CLUSTER_NAME", cluster,
                "RINGRIFT_BIND_ADDR", Ports.HOST,
                "RINGRIFT_P2P_PORT", Integer.toString(port()),
                "RINGRIFT_SWIM_PORT", Integer.toString(ports.swim(ordinal)),
                "RINGRIFT_RAFT_PORT", Integer.toString(ports.raft(ordinal)),
                "RINGRIFT_DATA_DIR", directory.resolve("data").toString(),
                "RINGRIFT_CONFIG_DIR", write(config).toString()));
        process = Optional.of(guard.start(program));
        started = Instant.now();
        listening = false;
        frozen = false;
    }

    /** Lets the agent say goodbye, as in a pod that is deleted. */
    synchronized void stop() {
        process.ifPresent(frozen ? Process::destroyForcibly : Process::destroy);
        blocker.ifPresent(DatagramSocket::close);
    }

    synchronized void kill() throws InterruptedException {
        running().destroyForcibly().waitFor();
        process = Optional.empty();
        frozen = false;
    }

    synchronized void setFrozen(boolean freeze) throws IOException, InterruptedException {
        List<String> arguments =
                List.of(freeze ? "STOP" : "CONT", Long.toString(running().pid()));
        if (ProcessGuard.shell("kill -s \"$1\" \"$2\"", arguments).start().waitFor() != 0) {
            throw new LocalException(name + " has ended");
        }
        frozen = freeze;
    }

    /** Occupies the SWIM port, so that the agent cannot open it. */
    synchronized void block() {
        try {
            if (blocker.isEmpty()) {
                blocker = Optional.of(new DatagramSocket(Ports.address(ports.swim(ordinal))));
            }
        } catch (IOException e) {
            throw new LocalException(name + " already uses its SWIM port. Go to stage 0 first");
        }
    }

    synchronized void unblock() {
        blocker.orElseThrow(() -> new LocalException(name + " is not blocked")).close();
        blocker = Optional.empty();
    }

    /** Says once that the process has ended without {@link #kill}. */
    synchronized Optional<String> unexpectedExit() throws IOException {
        if (process.isEmpty() || process.get().isAlive()) {
            return Optional.empty();
        }
        int status = process.get().exitValue();
        process = Optional.empty();
        frozen = false;
        return Optional.of(name + " exited with status " + status + ". "
                + (listening ? "Its log is " + log() : "Its log ends with: " + lastLogLine()));
    }

    /** Empty until the agent has opened its port, so that polls of a starting agent do not back off. */
    synchronized Optional<AgentEndpoint> endpoint() {
        listening = process.isPresent() && (listening || Ports.listens(port()));
        return listening ? Optional.of(new AgentEndpoint(name, uid(), Ports.HOST, port())) : Optional.empty();
    }

    /** This run of the agent in the form that the operator observes. */
    synchronized Pod asPod(boolean ready) {
        return new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .withUid(uid())
                .withCreationTimestamp(started.toString())
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .withNewStatus()
                .withPodIP(Ports.HOST)
                .addNewCondition()
                .withType("Ready")
                .withStatus(ready ? "True" : "False")
                .endCondition()
                .endStatus()
                .build();
    }

    private String uid() {
        return name + "@" + started;
    }

    private Process running() {
        return process.orElseThrow(() -> new LocalException(name + " is not running; type: start " + name));
    }

    private Path log() {
        return directory.resolve("agent.log");
    }

    private String lastLogLine() throws IOException {
        try (Stream<String> lines = Files.lines(log(), StandardCharsets.ISO_8859_1)) {
            return lines.reduce("", (earlier, later) -> later).strip();
        }
    }

    /** Only the start needs these files. Later configurations are pushed, and win by their higher generation. */
    private Path write(RuntimeConfig config) throws IOException {
        Path keys = Files.createDirectories(directory.resolve("config"));
        try (Stream<Path> old = Files.list(keys)) {
            for (Path file : old.toList()) {
                Files.delete(file);
            }
        }
        for (Map.Entry<String, String> key : config.document().entrySet()) {
            Files.writeString(keys.resolve(key.getKey()), key.getValue());
        }
        return keys;
    }
}
