package io.ringrift.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringrift.agent.config.io.ConfigLoader;
import io.ringrift.agent.config.parser.ConfigStart;
import io.ringrift.agent.config.parser.ConfigState;
import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.network.EventLoops;
import io.ringrift.agent.process.FreePorts;
import io.ringrift.agent.ratis.storage.DataDirectory;
import io.ringrift.agent.telemetry.Logs;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.logging.LogManager;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A whole agent in this JVM, for the lines that connect its parts. */
class AgentTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Map<String, String> RAFT = Map.of("RINGRIFT_CONSENSUS_MODE", "raft", "RAFT_VOTERS", "n-0");

    @AutoClose
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final List<Integer> ports = FreePorts.take(4);
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private Agent agent;
    private Future<Void> stopped;
    private long generation;

    @TempDir
    private Path data;

    @AfterEach
    void stop() throws IOException {
        Future<Void> ending = stopped == null ? agent.stop(false, false) : stopped;
        await().until(ending::isComplete);
        LogManager.getLogManager().readConfiguration();
    }

    @Test
    void aPodGivesUpItsShareAsSoonAsItsAgentIsToldToStop() throws InterruptedException {
        start(Map.of());
        await().until(this::peers, List.of("n-0")::equals);

        stopped = agent.stop(true);

        // The first request may overtake the stop on the event loop.
        peers();
        assertThat(peers()).isEmpty();
    }

    @Test
    void theLogSaysWhichProtocolsRun() {
        start(Map.of());

        awaitLog("[Startup Validation] SWIM protocol off");
    }

    @Test
    void everyPartExportsItsMetrics() throws IOException, InterruptedException {
        start(Map.of());

        assertThat(get("/metrics"))
                .contains(
                        "ringrift_messages_sent_total",
                        "ringrift_raft_entries_total",
                        "ringrift_swim_packets_sent_total",
                        "ringrift_is_peer 0",
                        "ringrift_state_local_total",
                        "ringrift_work_output_bytes");
    }

    @Test
    void aRefusedConfigurationIsAnEventAndIsCounted() throws IOException, InterruptedException {
        start(Map.of());
        try (Stream<String> events = http.send(request("/events").build(), HttpResponse.BodyHandlers.ofLines())
                .body()) {
            var told = CompletableFuture.supplyAsync(
                    () -> events.anyMatch(line -> line.contains("RINGRIFT_LOG_LEVEL")), Thread::startVirtualThread);

            push(Map.of("RINGRIFT_LOG_LEVEL", "loud"));

            assertThat(told).succeedsWithin(PATIENCE).isEqualTo(true);
        }
        await().untilAsserted(() -> assertThat(get("/metrics")).contains("ringrift_config_refused_total 1"));
    }

    /** The cores also wake by their own timer, so the view is read in the next turn of their event loop. */
    @Test
    void newsOfSwimWakesTheCores() {
        start(Map.of("RINGRIFT_MEMBERSHIP_MODE", "swim"));
        await().until(() -> view().swim().available() && view().mayAct());

        agent.parts().swim().configure(load(Map.of()).config()).await();

        var next = new CompletableFuture<AgentView>();
        EventLoops.of(agent.parts().vertx()).cores().runOnContext(turn -> next.complete(view()));
        assertThat(next.join().swim().available()).isFalse();
    }

    @Test
    void theTimeWithoutALeaderIsCountedAlthoughNobodyAsks() {
        start(Map.of());
        await().until(() -> view().mayAct());

        push(Map.of(
                "RINGRIFT_CONSENSUS_MODE",
                "raft",
                "RAFT_VOTERS",
                "absent",
                "RINGRIFT_PEERS",
                "absent=127.0.0.1:" + ports.getLast()));
        await().until(() -> view().leadership().leader().isEmpty());

        await().until(() -> new JsonObject(get("/status")).getJsonObject("lead").getLong("leaderless_ms") > 0);
    }

    /** After a long suspension, the gap in the log alone would show it. */
    @Test
    void aQueueThatWasOffForAMomentResumes() {
        start(Map.of());
        push(RAFT);
        await().until(() -> post("/work", "{\"work_type\": \"t\"}").statusCode() == 201);

        push(Map.of());
        await().until(() -> view().mayAct() && !view().leadership().isByRaft());
        push(RAFT);

        awaitLog("The queue resumes");
    }

    private void start(Map<String, String> keys) {
        ConfigState state = load(keys);
        agent = new Agent(state, Logs.configure(state.config().logging(), log), DataDirectory.WRITABLE);
        agent.start().await();
    }

    private ConfigState load(Map<String, String> keys) {
        Map<String, String> environment = new HashMap<>(keys);
        environment.putAll(Map.of(
                "RINGRIFT_NODE_ID", "n-0",
                "RINGRIFT_BIND_ADDR", "127.0.0.1",
                "RINGRIFT_P2P_PORT", ports.get(0).toString(),
                "RINGRIFT_SWIM_PORT", ports.get(1).toString(),
                "RINGRIFT_RAFT_PORT", ports.get(2).toString(),
                "RINGRIFT_DATA_DIR", data.toString()));
        return ((ConfigStart.Started) ConfigLoader.load(environment)).state();
    }

    private void push(Map<String, String> keys) {
        agent.parts().configuration().push(++generation, keys).await();
    }

    private AgentView view() {
        return agent.parts().loop().view();
    }

    private void awaitLog(String words) {
        await().untilAsserted(
                        () -> assertThat(log.toString(StandardCharsets.UTF_8)).contains(words));
    }

    /** As in the clients, the list is empty if the agent does not answer. */
    private List<String> peers() throws InterruptedException {
        try {
            String answer = post("/peers", "{\"follower\": \"f\"}").body();
            return new ObjectMapper().readTree(answer).path("peers").findValuesAsText("node_id");
        } catch (IOException ended) {
            return List.of();
        }
    }

    private String get(String path) throws IOException, InterruptedException {
        return http.send(request(path).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private HttpResponse<String> post(String path, String json) throws IOException, InterruptedException {
        HttpRequest request = request(path)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.getFirst() + path));
    }
}
