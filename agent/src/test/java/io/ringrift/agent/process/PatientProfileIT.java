package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.client.Leadership;
import io.ringrift.client.RingRift;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Raft profile patient, configured as the operator does it. {@code bench/lead} also cuts the network. */
@Tag("long")
class PatientProfileIT {
    private final List<String> starts = new CopyOnWriteArrayList<>();

    @TempDir
    private Path root;

    @Test
    @Tag("alone")
    void aLeadTaskSurvivesPausesAndMovesWhenItsHostIsLost() throws InterruptedException {
        try (AgentCluster cluster = patientCluster().start()) {
            cluster.awaitRaft(cluster.agents());
            List<Leadership> leaderships =
                    cluster.agents().stream().map(this::lead).toList();
            try {
                await().atMost(AgentCluster.PATIENCE).until(() -> !starts.isEmpty());
                AgentProcess leader = cluster.agent(starts.getFirst());
                long epoch = cluster.awaitLeader().getLong("epoch");

                for (int pause = 0; pause < 20; pause++) {
                    leader.signal("STOP");
                    Thread.sleep(1_000);
                    leader.signal("CONT");
                    // Each pause begins at another moment of the client's poll.
                    Thread.sleep(700 + 25L * pause);
                }
                assertThat(cluster.awaitLeader().getLong("epoch")).isEqualTo(epoch);
                assertThat(starts).containsExactly(leader.nodeId());

                leader.signal("STOP");
                await().atMost(Duration.ofSeconds(12))
                        .until(() -> !starts.getLast().equals(leader.nodeId()));
                leader.kill();
            } finally {
                leaderships.forEach(Leadership::close);
            }
        }
    }

    @Test
    @Tag("alone")
    void aLeaderThatIsStoppedDuringItsHandoverStillLetsItsSuccessorStartEarly() {
        try (AgentCluster cluster = patientCluster().start()) {
            cluster.awaitRaft(cluster.agents());
            List<Leadership> leaderships =
                    cluster.agents().stream().map(this::lead).toList();
            try {
                await().atMost(AgentCluster.PATIENCE).until(() -> !starts.isEmpty());
                AgentProcess leader = cluster.agent(starts.getFirst());
                leaderships.get(cluster.agents().indexOf(leader)).close();

                Thread.startVirtualThread(() -> leader.code("POST", "/drain", ""));
                await().pollInterval(Duration.ofMillis(10)).until(() -> !leadsRaft(leader));
                leader.signal("TERM");

                await().atMost(Duration.ofSeconds(5)).until(() -> starts.size() == 2);
            } finally {
                leaderships.forEach(Leadership::close);
            }
        }
    }

    private static boolean leadsRaft(AgentProcess agent) {
        return agent.get("/raft/status").orElseThrow().getString("role").equals("leader");
    }

    private AgentCluster patientCluster() {
        Map<String, String> environment = new HashMap<>(AgentCluster.THREE_VOTERS);
        environment.put("RINGRIFT_RAFT_PROFILE", "patient");
        return new AgentCluster(root, 3, environment);
    }

    private Leadership lead(AgentProcess agent) {
        RingRift client =
                RingRift.builder().url("http://127.0.0.1:" + agent.port()).build();
        return client.leadership().releaseOnReturn().start(leading -> {
            starts.add(agent.nodeId());
            new CountDownLatch(1).await();
        });
    }
}
