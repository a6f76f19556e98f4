package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.ratis.SmallDisk;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads of keys and work make no log entries. In each test, n-0 leads. */
class ReadsIT {
    private static final List<String> READS =
            List.of("/kv/key", "/kv?prefix=k", "/work/item", "/work", "/work/stats", "/jobs");

    private static final int ROUNDS = 5;

    @TempDir
    private Path root;

    @Test
    void readsNeedAMajorityButNoEntries() {
        try (AgentCluster cluster = patientCluster().start()) {
            StateClient leader = prepare(cluster);
            assertReadsWithoutEntries(cluster.agents());

            long before = cluster.agent("n-0").proposedEntries();
            leader.get("/locks/none");
            assertThat(cluster.agent("n-0").proposedEntries())
                    .as("after the read of a lock")
                    .isGreaterThan(before);

            // One of the two is the follower that the leader asks first.
            for (AgentProcess follower : cluster.agents().subList(1, 3)) {
                follower.signal("STOP");
                assertReadsWithoutEntries(cluster.agents().subList(0, 1));
                follower.signal("CONT");
                new StateClient(follower).get("/kv/key").expect(200);
            }

            cluster.agents().subList(1, 3).forEach(AgentProcess::kill);
            assertThat(leader.get("/kv/key").expect(503).getString("code")).isEqualTo("NO_QUORUM");
        }
    }

    @Tag("long")
    @Test
    @Tag("root")
    void readsGoOnWhileTheDisksAreFull() throws Exception {
        try (SmallDisk first = SmallDisk.mount(root.resolve("n-0/data"), 64);
                SmallDisk second = SmallDisk.mount(root.resolve("n-1/data"), 64);
                SmallDisk third = SmallDisk.mount(root.resolve("n-2/data"), 64);
                AgentCluster cluster = patientCluster().start()) {
            StateClient leader = prepare(cluster);
            long epoch = cluster.awaitLeader().getLong("epoch");

            // A handover to n-2 would stop the other two peers, because they cannot store an election.
            Path atSecond = second.fill(0);
            awaitFull(cluster.agent("n-1"));
            first.fill(0);
            awaitFull(cluster.agent("n-0"));
            assertReadsWithoutEntries(cluster.agents());

            List<Path> atFollowers = List.of(atSecond, third.fill(0));
            cluster.agents().forEach(ReadsIT::awaitFull);
            leader.put("/kv/key", "{\"value\": 0}").expect(507);
            assertReadsWithoutEntries(cluster.agents());
            assertThat(cluster.awaitLeader().getLong("epoch")).isEqualTo(epoch);

            // Now only the leader's disk is full. Reads go on until it has handed over, and afterwards.
            for (Path file : atFollowers) {
                Files.delete(file);
            }
            await().atMost(AgentCluster.PATIENCE).until(() -> {
                READS.forEach(path -> leader.get(path).expect(200));
                return leader.put("/kv/other", "{\"value\": 0}").status() == 200;
            });
            leader.get("/kv/other").expect(200);
        }
    }

    @Test
    @Tag("releases")
    void votersOfTheLastReleaseConfirmAndForwardReads() {
        try (AgentCluster cluster = patientCluster()) {
            cluster.agents().subList(1, 3).forEach(agent -> agent.use(ReleasedVersion.agentJar()));
            prepare(cluster.start());
            assertReadsWithoutEntries(cluster.agents());

            cluster.agent("n-2").kill();
            assertReadsWithoutEntries(cluster.agents().subList(0, 2));
        }
    }

    /** A busy machine must not cause an election. */
    private AgentCluster patientCluster() {
        AgentCluster cluster = new AgentCluster(root, 3, AgentCluster.THREE_VOTERS);
        cluster.agents().forEach(agent -> agent.configure(Map.of("RINGRIFT_RAFT_PROFILE", "patient")));
        return cluster;
    }

    private static StateClient prepare(AgentCluster cluster) {
        cluster.awaitRaft(cluster.agents());
        StateClient leader = new StateClient(cluster.agent("n-0"));
        await().atMost(AgentCluster.PATIENCE).untilAsserted(() -> {
            leader.post("/raft/transfer", "{\"to\": \"n-0\"}").expect(200);
            assertThat(cluster.awaitLeader().getString("leader")).isEqualTo("n-0");
        });
        leader.post("/work", "{\"work_id\": \"item\", \"work_type\": \"t\", \"config\": {}}")
                .expect(201);
        for (AgentProcess agent : cluster.agents()) {
            leader.put("/kv/key", new JsonObject().put("value", agent.nodeId()).encode())
                    .expect(200);
            assertThat(new StateClient(agent).get("/kv/key").expect(200).getString("value"))
                    .isEqualTo(agent.nodeId());
        }
        return leader;
    }

    /** The first agent leads. It writes a few entries of its own, but fewer than a single logged kind of read would add. */
    private static void assertReadsWithoutEntries(List<AgentProcess> agents) {
        long before = agents.getFirst().proposedEntries();
        for (AgentProcess agent : agents) {
            StateClient client = new StateClient(agent);
            for (int i = 0; i < ROUNDS; i++) {
                READS.forEach(path -> client.get(path).expect(200));
            }
            assertThat(client.get("/kv/key").expect(200).getString("value")).isEqualTo("n-2");
        }
        assertThat(agents.getFirst().get("/raft/status").orElseThrow().getString("role"))
                .isEqualTo("leader");
        assertThat(agents.getFirst().proposedEntries() - before)
                .as("new entries")
                .isLessThan(ROUNDS);
    }

    private static void awaitFull(AgentProcess voter) {
        StateClient client = new StateClient(voter);
        await().atMost(AgentCluster.PATIENCE)
                .until(
                        () -> client.get("/raft/status")
                                .json()
                                .getJsonObject("disk")
                                .getString("room"),
                        "none"::equals);
    }
}
