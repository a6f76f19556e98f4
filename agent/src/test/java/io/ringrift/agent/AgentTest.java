package io.ringrift.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringrift.agent.config.io.ConfigLoader;
import io.ringrift.agent.config.parser.ConfigStart;
import io.ringrift.agent.process.FreePorts;
import io.ringrift.agent.ratis.storage.DataDirectory;
import io.ringrift.agent.telemetry.Logs;
import io.vertx.core.Future;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.logging.LogManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A whole agent in this JVM, for the lines that connect its parts. */
class AgentTest {
    @AutoClose
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final int port = FreePorts.take(1).getFirst();

    @AfterEach
    void restoreLogging() throws IOException {
        LogManager.getLogManager().readConfiguration();
    }

    @Test
    void aPodGivesUpItsShareAsSoonAsItsAgentIsToldToStop(@TempDir Path data) throws InterruptedException {
        Agent agent = start(data);
        Future<Void> stopped;
        try {
            await().until(this::peers, List.of("n-0")::equals);
        } finally {
            stopped = agent.stop(true);
        }

        // The first request may overtake the stop on the event loop.
        peers();
        List<String> whileStopping = peers();

        await().until(stopped::isComplete);
        assertThat(whileStopping).isEmpty();
    }

    private Agent start(Path data) {
        var loaded = (ConfigStart.Started) ConfigLoader.load(Map.of(
                "RINGRIFT_NODE_ID", "n-0",
                "RINGRIFT_BIND_ADDR", "127.0.0.1",
                "RINGRIFT_P2P_PORT", String.valueOf(port),
                "RINGRIFT_LOG_LEVEL", "ERROR",
                "RINGRIFT_DATA_DIR", data.toString()));
        Logs logs = Logs.configure(loaded.state().config().logging(), System.out);
        Agent agent = new Agent(loaded.state(), logs, DataDirectory.WRITABLE);
        agent.start().await();
        return agent;
    }

    /** As in the clients, the list is empty if the agent does not answer. */
    private List<String> peers() throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/peers"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"follower\": \"f\"}"))
                .build();
        try {
            String answer =
                    http.send(request, HttpResponse.BodyHandlers.ofString()).body();
            return new ObjectMapper().readTree(answer).path("peers").findValuesAsText("node_id");
        } catch (IOException ended) {
            return List.of();
        }
    }
}
