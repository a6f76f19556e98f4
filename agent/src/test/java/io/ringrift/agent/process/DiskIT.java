package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.ratis.SmallDisk;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One voter whose data lie on a volume of 64 MiB, as a process. */
@Tag("root")
class DiskIT {
    private static final String HALF_A_MEGABYTE = "{\"value\": \"" + "x".repeat(500_000) + "\"}";

    @TempDir
    private Path root;

    private SmallDisk disk;
    private AgentCluster cluster;
    private StateClient client;

    @BeforeEach
    void start() throws Exception {
        disk = SmallDisk.mount(root.resolve("n-0/data"), 64);
        Map<String, String> alone = new HashMap<>(AgentCluster.THREE_VOTERS);
        alone.put("RAFT_VOTERS", "n-0");
        cluster = new AgentCluster(root, 1, alone);
        cluster.start();
        client = new StateClient(cluster.agent("n-0"));
        awaitWrites();
    }

    @AfterEach
    void end() throws Exception {
        if (cluster != null) {
            cluster.close();
            disk.close();
        }
    }

    @Tag("long")
    @Test
    void oneKeyIsWrittenAgainAndAgain() {
        for (int i = 0; i < 300; i++) {
            client.put("/kv/one", HALF_A_MEGABYTE).expect(200);
        }
        cluster.agent("n-0").kill();
        cluster.agent("n-0").start();
        awaitWrites();

        assertThat(client.get("/kv/one").expect(200).getInteger("version")).isEqualTo(300);
        assertThat(disk().getString("room")).isEqualTo("enough");
    }

    @Test
    void aDiskThatSomethingElseFillsIsToldOfRefusesAndIsUsedAgain() throws Exception {
        client.put("/kv/one", HALF_A_MEGABYTE).expect(200);
        // So that a snapshot makes no more room.
        for (int i = 0; i < 2; i++) {
            client.post("/raft/snapshot", "").expect(200);
            client.put("/kv/probe", "{\"value\": 2}").expect(200);
        }
        Path other = disk.fill(2 << 20);
        await().ignoreExceptions()
                .atMost(AgentCluster.PATIENCE)
                .until(() -> Set.of("short", "none").contains(disk().getString("room")));

        JsonObject refusal = client.put("/kv/two", HALF_A_MEGABYTE).expect(507);
        assertThat(refusal.getString("code")).isEqualTo("LIMIT_EXCEEDED");
        assertThat(refusal.getString("error")).contains("RINGRIFT_DATA_DIR", "without a restart");
        assertThat(client.get("/kv/one").expect(200).getInteger("version")).isEqualTo(1);
        assertThat(cluster.agent("n-0").text("/metrics").orElseThrow()).contains("ringrift_raft_disk_low 1");
        assertThat(cluster.agent("n-0").output()).contains("is nearly full");

        Files.delete(other);
        awaitWrites();
        client.put("/kv/two", HALF_A_MEGABYTE).expect(200);
    }

    /** Faster than anybody looks: the log itself finds the disk full. */
    @Tag("long")
    @Test
    void aDiskThatIsFullFromOneMomentToTheNextIsUsedAgainToo() throws Exception {
        client.put("/kv/one", HALF_A_MEGABYTE).expect(200);
        Path other = disk.fill(0);
        for (int i = 0; i < 2; i++) {
            client.put("/kv/two", HALF_A_MEGABYTE);
        }

        Files.delete(other);

        awaitWrites();
        assertThat(client.get("/kv/one").expect(200).getInteger("version")).isEqualTo(1);
    }

    private JsonObject disk() {
        return client.get("/raft/status").expect(200).getJsonObject("disk");
    }

    private void awaitWrites() {
        await().ignoreExceptions()
                .atMost(AgentCluster.PATIENCE.multipliedBy(2))
                .until(() -> client.put("/kv/probe", "{\"value\": 1}").status() == 200);
    }
}
