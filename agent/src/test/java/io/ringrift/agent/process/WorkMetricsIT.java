package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class WorkMetricsIT {
    private static final String FAILED = "ringrift_work_attempts_total{outcome=\"failed\",type=\"a\"} ";

    @Test
    void anAttemptIsCountedOnceWhoeverLeadsOrReplaysTheLog(@TempDir Path root) {
        try (AgentCluster cluster = new AgentCluster(root, 3, AgentCluster.THREE_VOTERS).start()) {
            cluster.awaitRaft(cluster.agents());
            AgentProcess leader = cluster.agent(cluster.awaitLeader().getString("leader"));
            StateClient client = new StateClient(leader);
            client.startWork("a", "worker");
            awaitSum(cluster, 0);

            client.post("/work/a/fail", "{\"node_id\": \"worker\", \"attempt\": 1}")
                    .expect(200);
            awaitSum(cluster, 1);

            leader.kill();
            cluster.awaitLeader();
            leader.start();
            await().atMost(AgentCluster.PATIENCE)
                    .until(() -> leader.text("/metrics")
                            .orElse("")
                            .contains("ringrift_work_items{status=\"failed\",type=\"a\"} 1.0"));
            // The one count went with the process that had made it.
            awaitSum(cluster, 0);
        }
    }

    private static void awaitSum(AgentCluster cluster, double sum) {
        await().atMost(AgentCluster.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(cluster.agents().stream()
                                .mapToDouble(WorkMetricsIT::failed)
                                .sum())
                        .isEqualTo(sum));
    }

    private static double failed(AgentProcess agent) {
        return agent.text("/metrics")
                .orElseThrow()
                .lines()
                .filter(line -> line.startsWith(FAILED))
                .mapToDouble(line -> Double.parseDouble(line.substring(FAILED.length())))
                .findFirst()
                .orElseThrow();
    }
}
