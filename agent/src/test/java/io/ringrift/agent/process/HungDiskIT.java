package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.ratis.SmallDisk;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Agents as processes, with disks that neither write nor fail. */
@Tag("root")
@Tag("alone")
class HungDiskIT {
    private static final String VALUE = "{\"value\": 1}";
    private static final String STALLED = "has not finished a write for 5 s";

    @TempDir
    private Path root;

    private final Map<String, SmallDisk> disks = new HashMap<>();
    private AgentCluster cluster;

    @AfterEach
    void end() throws Exception {
        for (SmallDisk disk : disks.values()) {
            disk.recover();
        }
        if (cluster != null) {
            cluster.close();
        }
        for (SmallDisk disk : disks.values()) {
            disk.close();
        }
    }

    @Tag("long")
    @Test
    void raftsLeaderMakesWayAndItsWorkersGoOnWriting() throws Exception {
        AgentProcess hung = leaderOfThreeVoters();
        StateClient client = new StateClient(hung);

        disks.get(hung.nodeId()).hang();

        awaitWrite(client, "during");
        assertThat(cluster.awaitLeader().getString("leader")).isNotEqualTo(hung.nodeId());
        client.get("/kv/before").expect(200);
        awaitUnready(hung);

        disks.get(hung.nodeId()).recover();

        // Only with its vote is there a majority now.
        cluster.agent(cluster.awaitLeader().getString("leader")).kill();
        awaitWrite(client, "after");
        client.get("/kv/during").expect(200);
    }

    @Test
    void aFollowerConfirmsNothingThatIsNotOnItsDiskEvenIfItIsSentAgain() throws Exception {
        AgentProcess leader = leaderOfThreeVoters();
        StateClient client = new StateClient(leader);
        List<AgentProcess> followers = others(leader);
        for (AgentProcess follower : followers) {
            disks.get(follower.nodeId()).hang();
        }
        var write = CompletableFuture.supplyAsync(() -> client.put("/kv/one", VALUE));
        AgentProcess paused = followers.getFirst();
        awaitUnready(paused);
        long committed = commitIndex(client);

        // The leader gives the connection up, and sends the entry again on a new one.
        int said = leader.output().length();
        paused.signal("STOP");
        awaitWords(leader, said, "does not hear its leader");
        paused.signal("CONT");

        awaitWords(leader, said, "its disk " + STALLED);
        assertThat(commitIndex(client)).isEqualTo(committed);
        assertThat(write.isDone() && write.get().status() == 200)
                .as("acknowledged")
                .isFalse();

        disks.get(paused.nodeId()).recover();

        awaitWrite(client, "two");
        await().atMost(AgentCluster.PATIENCE).until(() -> paused.code("GET", "/health/ready", "") == 200);
    }

    @Tag("long")
    @Test
    void aFollowerThatCannotStoreANewTermSaysSo() throws Exception {
        AgentProcess leader = leaderOfThreeVoters();
        List<AgentProcess> followers = others(leader);
        AgentProcess hung = followers.getFirst();
        StateClient client = new StateClient(leader);
        await().atMost(AgentCluster.PATIENCE).until(() -> commitIndex(new StateClient(hung)) == commitIndex(client));

        disks.get(hung.nodeId()).hang();
        client.post("/raft/transfer", "{\"to\": \"" + followers.getLast().nodeId() + "\"}")
                .expect(200);

        awaitUnready(hung);
        awaitWrite(new StateClient(hung), "during");
    }

    @Tag("long")
    @Test
    void bullyElectsAnotherThanTheBestIfThatCannotStoreItsPromise() throws Exception {
        cluster = new AgentCluster(root, 5, Map.of());
        disks.put("n-3", SmallDisk.mountDevice(root.resolve("n-3/data"), 64));
        assertThat(cluster.start().awaitLeader().getString("leader")).isEqualTo("n-4");

        disks.get("n-3").hang();
        cluster.agent("n-4").stop();

        assertThat(cluster.awaitLeader().getString("leader")).isNotEqualTo("n-3");
        awaitWords(cluster.agent("n-3"), 0, STALLED);
    }

    private AgentProcess leaderOfThreeVoters() throws Exception {
        cluster = new AgentCluster(root, 3, AgentCluster.THREE_VOTERS);
        for (AgentProcess agent : cluster.agents()) {
            disks.put(agent.nodeId(), SmallDisk.mountDevice(agent.directory().resolve("data"), 128));
        }
        cluster.start().awaitRaft(cluster.agents());
        cluster.agents().forEach(agent -> awaitWrite(new StateClient(agent), "before"));
        return cluster.agent(cluster.awaitLeader().getString("leader"));
    }

    private List<AgentProcess> others(AgentProcess one) {
        return cluster.agents().stream().filter(agent -> agent != one).toList();
    }

    private static void awaitWrite(StateClient client, String key) {
        await().atMost(AgentCluster.PATIENCE)
                .pollInSameThread()
                .until(() -> client.put("/kv/" + key, VALUE).status() == 200);
    }

    private static void awaitUnready(AgentProcess hung) {
        StateClient client = new StateClient(hung);
        await().atMost(AgentCluster.PATIENCE).untilAsserted(() -> {
            assertThat(client.get("/health/ready").expect(503).getString("error"))
                    .contains(STALLED);
            assertThat(client.get("/raft/status").expect(200).getString("message"))
                    .contains(STALLED);
            assertThat(hung.output()).contains(STALLED);
        });
    }

    private static void awaitWords(AgentProcess agent, int from, String words) {
        await().atMost(AgentCluster.PATIENCE).until(() -> agent.output().indexOf(words, from) >= 0);
    }

    private static long commitIndex(StateClient client) {
        return client.get("/raft/status").expect(200).getLong("commit_index");
    }
}
