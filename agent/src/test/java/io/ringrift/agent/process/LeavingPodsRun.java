package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Three voters whose data lies where the kubelet puts an emptyDir. The leader ends and is gone for good, then the next one. Started by {@code unshare --net --mount}.
 */
final class LeavingPodsRun {
    private static final String KEY = "/kv/kept";

    private LeavingPodsRun() {}

    public static void main(String[] arguments) throws Exception {
        Path root = Path.of(arguments[0]);
        Map<String, String> environment = new HashMap<>(AgentCluster.DEFAULT_VOTERS);
        try (AgentCluster cluster = withoutVolumes(root, 4, environment)) {
            List<AgentProcess> voters = cluster.agents().subList(0, 3);
            cluster.start();
            cluster.awaitRaft(cluster.agents());
            AgentProcess other = cluster.agents().getLast();
            assertThat(other.code("PUT", KEY, "{\"value\":1}")).isEqualTo(200);

            for (int ended = 0; ended < 2; ended++) {
                AgentProcess leader = cluster.agent(cluster.awaitLeader().getString("leader"));
                assertThat(leader.stop()).isIn(0, 143);
                leader.configure(Map.of(
                        "RINGRIFT_DATA_DIR", leader.directory().resolve("new").toString()));
            }
            await("the one that is left leads and has it")
                    .atMost(AgentCluster.PATIENCE)
                    .ignoreExceptions()
                    .until(() -> other.get(KEY).orElseThrow().getInteger("value") == 1);

            voters.stream().filter(voter -> !voter.alive()).forEach(AgentProcess::start);
            await("all vote again")
                    .atMost(AgentCluster.PATIENCE)
                    .ignoreExceptions()
                    .until(() -> voters.stream().allMatch(voter -> voters(voter) == 3));
        }
    }

    /** The first three agents get data directories that look like a pod's emptyDir. */
    private static AgentCluster withoutVolumes(Path root, int size, Map<String, String> environment) throws Exception {
        run("ip", "link", "set", "lo", "up");
        AgentCluster cluster = new AgentCluster(root, size, environment);
        for (AgentProcess voter : cluster.agents().subList(0, 3)) {
            Path volume = root.resolve("pods/" + voter.nodeId() + "/volumes/kubernetes.io~empty-dir/data");
            Path data = voter.directory().resolve("data");
            Files.createDirectories(volume);
            Files.createDirectories(data);
            run("mount", "--bind", volume.toString(), data.toString());
        }
        return cluster;
    }

    private static int voters(AgentProcess asked) {
        return asked.get("/raft/status").orElseThrow().getJsonArray("voters").size();
    }

    private static void run(String... command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(said).isZero();
    }
}
