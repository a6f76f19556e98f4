package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One voter that waits for a restore whenever it is new, and the program of the operator's Jobs beside it. */
final class BackupJobs implements AutoCloseable {
    private static final String TOKEN = "0123456789abcdef";

    private final AgentCluster cluster;
    private final Path volume;
    private final Path tokenFile;
    private final Path hosts;

    BackupJobs(Path root, Map<String, String> extra) throws IOException {
        volume = Files.createDirectory(root.resolve("volume"));
        tokenFile = Files.writeString(root.resolve("token"), TOKEN + "\n");
        hosts = Files.createFile(root.resolve("hosts"));
        Map<String, String> environment = new HashMap<>(AgentCluster.THREE_VOTERS);
        environment.put("RAFT_VOTERS", "n-0");
        environment.put("RINGRIFT_RAFT_RESTORE_FIRST", "true");
        environment.put("RINGRIFT_CLUSTER_AUTH_TOKEN", TOKEN);
        environment.putAll(extra);
        cluster = new AgentCluster(root, 1, environment);
    }

    Path volume() {
        return volume;
    }

    AgentProcess agent() {
        return cluster.agent("n-0");
    }

    /** Lets the program find a host by name, as it finds a Service. */
    void resolve(String host, String address) throws IOException {
        Files.writeString(hosts, address + " " + host + "\n");
    }

    void start() {
        cluster.start().awaitRaft(cluster.agents());
    }

    void loseDisk() {
        agent().kill();
        agent().loseDisk();
        start();
    }

    StateClient.Answer send(String method, String path, String body) {
        return new StateClient(agent()).send(method, path, body, "Authorization", "Bearer " + TOKEN);
    }

    /** Runs it with only the modules of the agent's image. Returns what it printed. */
    String run(int exitStatus, String command, String... options) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--limit-modules=java.base,java.logging,java.management,java.naming,jdk.management,jdk.unsupported",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xmx48m",
                "-Djdk.net.hosts.file=" + hosts,
                "-cp",
                AgentProcess.jar().toString(),
                "io.ringrift.agent.backup.BackupMain",
                command,
                "--url=http://127.0.0.1:" + agent().port(),
                "--directory=" + volume.resolve("demo"),
                "--token-file=" + tokenFile,
                "--attempts=1"));
        line.addAll(List.of(options));
        return output(new ProcessBuilder(line), exitStatus);
    }

    static String output(ProcessBuilder program, int exitStatus) throws IOException, InterruptedException {
        Process process = program.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitStatus);
        return output;
    }

    @Override
    public void close() {
        cluster.close();
    }
}
