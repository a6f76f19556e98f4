package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** As much as the replicated state takes, of what compresses badly, with the heap that the image gives an agent. */
class LargeBackupIT {
    private static final int VALUE = 500_000;

    @TempDir
    private Path root;

    private AgentCluster cluster;
    private int keys;

    @BeforeEach
    void fill() {
        cluster = new AgentCluster(root, 4, AgentCluster.THREE_VOTERS);
        cluster.agents().forEach(agent -> agent.startWith("-Xmx128m"));
        StateClient client = new StateClient(cluster.agent("n-3"));
        await().ignoreExceptions()
                .atMost(AgentCluster.PATIENCE)
                .until(() -> client.put("/kv/probe", "{\"value\": 1}").status() == 200);
        Random random = new Random(1);
        while (client.put("/kv/k" + keys, noise(random)).status() == 200) {
            keys++;
        }
    }

    @AfterEach
    void end() {
        cluster.close();
    }

    @Tag("long")
    @Test
    void itIsFetchedAndRestoredThroughAnAgentThatHoldsNoState() {
        StateClient client = new StateClient(cluster.agent("n-3"));

        byte[] backup = client.bytes("/raft/backup");
        assertThat(backup.length).isGreaterThan(16 << 20);
        client.send("DELETE", "/kv/k0", "").expect(200);
        client.upload("/raft/restore", backup).expect(200);

        assertThat(client.get("/kv/k0").expect(200).getString("value")).hasSize(VALUE);
        assertThat(client.get("/kv/k" + (keys - 1)).status()).isEqualTo(200);
        assertThat(cluster.agents()).allMatch(AgentProcess::alive);
    }

    @Tag("long")
    @Test
    void whoeverReadsItSlowlyHoldsUpNobodyAndWhatIsCutIsNoBackup() throws Exception {
        AgentProcess leader = leader();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + leader.port() + "/raft/backup"))
                .build();
        InputStream slow = HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofInputStream())
                .body();
        assertThat(slow.readNBytes(100_000)).hasSize(100_000);

        StateClient client = new StateClient(leader);
        for (int i = 0; i < 20; i++) {
            client.put("/kv/probe", "{\"value\": 2}").expect(200);
        }
        leader.kill();

        assertThatThrownBy(slow::readAllBytes).isInstanceOf(IOException.class);
    }

    private AgentProcess leader() {
        JsonObject said = new StateClient(cluster.agent("n-0")).get("/leader").expect(200);
        return cluster.agent(said.getString("leader"));
    }

    private static String noise(Random random) {
        StringBuilder text = new StringBuilder("{\"value\": \"");
        random.ints('#', 0x7F).filter(letter -> letter != '\\').limit(VALUE).forEach(text::appendCodePoint);
        return text.append("\"}").toString();
    }
}
