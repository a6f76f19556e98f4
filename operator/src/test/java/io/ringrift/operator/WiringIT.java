package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.rollout.Gate;
import io.ringrift.operator.rollout.hooks.PrometheusServer;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every gate and printed column, from the spec, the pods and the agents' JSON to what the API server stores. */
@Tag("smoke")
@ExtendWith(SharedKubeApi.class)
class WiringIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String RAFT = "/swim_raft/raft/";

    private static KubeApi api;
    private static HttpServer outside;
    private static RunningOperator operator;
    private static TestCluster cluster;

    /** The cluster is ready for stage 4, but its hook never agrees. So one cluster serves all rows. */
    @BeforeAll
    static void start(KubeApi shared) throws IOException {
        api = shared;
        outside = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        outside.createContext("/", WiringIT::answerQuery);
        outside.start();
        String url = "http://localhost:" + outside.getAddress().getPort();
        String namespace = api.newNamespace();
        operator = RunningOperator.withPrometheus(
                new PrometheusServer(url, Optional.empty(), Optional.empty()), api, namespace);
        cluster = new TestCluster(api.client(), namespace, "demo")
                .create("{stage: 3, replicas: 4, rollout: {soak: 0s, verify: 1s}}")
                .run(4);
        cluster.nodes.elect(0, 17);
        cluster.awaitStatus("stage 3", status -> Objects.equals(status.stage(), 3) && status.phase() == Phase.STABLE);
        cluster.edit("{stage: 4, rollout: {hooks: {gate: '" + url + "'}}}");
        awaitOnly(Gate.Name.CONSENT, "503");
    }

    @AfterAll
    static void stop() {
        cluster.close();
        operator.close();
        outside.stop(0);
    }

    @AfterEach
    void repair() {
        cluster.nodes.overrideStatus(Map.of());
        cluster.edit("{rollout: {prometheus: null}}");
    }

    /** @param evidence words that the status must have while the fault lasts */
    private record Fault(Runnable cause, String evidence) {}

    private static List<Fault> faultsFor(Gate.Name gate) {
        return switch (gate) {
            case ACKNOWLEDGED ->
                List.of(
                        reported("/config/generation", 0, "demo-1"),
                        reported(
                                "/config/refused",
                                JsonObject.of(
                                        "generation",
                                        cluster.nodes.agent(1).generation(),
                                        "problems",
                                        JsonArray.of("bad key")),
                                "bad key"));
            case MODES -> List.of(reported("/swim_raft/membership_mode", "hybrid", "demo-1 runs hybrid"));
            case NO_FALLBACK ->
                List.of(
                        reported("/fallback/membership/active", true, "HTTP polling decides"),
                        reported("/fallback/consensus/active", true, "Bully decides"));
            case VIEWS_AGREE -> List.of(reported("/view_hash", "other", "[demo-1]"));
            case ONE_LEADER ->
                List.of(
                        reported("/leader/id", "demo-2", "different leaders"),
                        reported("/leader/epoch", 16, "different epochs"));
            case NO_FALSE_FAILURE -> List.of(accused("demo-2", "SUSPECTED"), accused("demo-3", "FAILED"));
            case RAFT_AVAILABLE ->
                List.of(
                        reported(RAFT + "available", false, "not available on demo-1"),
                        reported(RAFT + "leader", "demo-2", "different Raft leaders"));
            case VOTERS_CAUGHT_UP ->
                List.of(
                        reported(RAFT + "voters", JsonArray.of("demo-0", "demo-1"), "the voters [demo-0, demo-1]"),
                        reported(RAFT + "commit_index", 9_000, "9000 entries behind"));
            case DATA_INTACT -> List.of(reported(RAFT + "data_lost", true, "demo-1"));
            case FAIL_IF -> List.of(queried("failIf: firing", "failIf returns 1 series"));
            case HOLD_WHILE -> List.of(queried("holdWhile: firing", "holdWhile returns 1 series"));
            case PROMETHEUS_ANSWERS -> List.of(queried("holdWhile: broken", "503"));
            case CONSENT -> List.of(new Fault(() -> {}, "localhost answered 503"));
        };
    }

    @ParameterizedTest
    @EnumSource
    void theGateHoldsTheNextStageAndSaysWhy(Gate.Name gate) {
        for (Fault fault : faultsFor(gate)) {
            fault.cause().run();

            awaitOnly(gate, fault.evidence());
            assertThat(cluster.nodes.mounted())
                    .containsEntry("RINGRIFT_CONSENSUS_MODE", "hybrid")
                    .doesNotContainKey("canary.nodes");
        }
    }

    @Test
    void everyColumnOfAClusterShowsItsValue() {
        cluster.nodes.ready(3, false);
        awaitColumns("ringriftcluster", """
                NAME        demo
                STAGE       3->4
                MEMBERSHIP  swim
                CONSENSUS   hybrid
                READY       3/4
                ALIVE       4/4
                LEADER      demo-0
                AGE         [0-9ms]+
                EPOCH       17
                TERM        3
                VOTERS      ["demo-0","demo-1","demo-2"]
                PHASE       Soaking
                QUEUE       On
                MESSAGE     stage 4 waits: localhost answered 503
                ROLLOUT     NotReady
                """);
        cluster.nodes.ready(3, true);
    }

    @Test
    void everyColumnOfAPoolShowsItsValue() {
        var pool = new TestPool(cluster, "gpu", "scaling: {workTypes: [train], max: 4}");
        cluster.nodes.queue().claimable(9);
        List<String> names = pool.awaitPods(4);
        names.stream().limit(3).forEach(name -> cluster.nodes.ready(name, true));
        cluster.nodes.queue().give(names.getFirst(), "item");

        awaitColumns("ringriftpool", """
                NAME       gpu
                CLUSTER    demo
                DESIRED    4
                PODS       4
                READY      3
                BUSY       1
                IDLE       2
                STATUS     ScalingUp
                AGE        [0-9ms]+
                CLAIMABLE  9
                DECISION   Desired size is 4 pods for 9 claimable .*
                ROLLOUT    Moving
                """);
    }

    /** @param expected a line for each column that kubectl prints, with its value or a pattern */
    private static void awaitColumns(String kind, String expected) {
        await().atMost(PATIENCE).untilAsserted(() -> {
            String table = api.run("kubectl", "get", kind, "-n", cluster.namespace, "-o=wide")
                    .output();
            List<String[]> rows = table.lines().map(line -> line.split(" {3,}")).toList();
            assertThat(rows.getLast()).as(table).hasSameSizeAs(rows.getFirst());
            assertLinesMatch(
                    expected.lines().map(line -> line.replaceFirst(" +", " ")),
                    IntStream.range(0, rows.getFirst().length)
                            .mapToObj(i -> rows.getFirst()[i] + " " + rows.getLast()[i]),
                    table);
        });
    }

    private static void awaitOnly(Gate.Name gate, String evidence) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(30)).untilAsserted(() -> {
            RolloutStatus rollout = cluster.status().rollout();
            assertThat(rollout.waitingFor()).as(rollout.message()).containsExactly(gate.word());
            assertThat(rollout.message()).contains(evidence);
        });
    }

    private static Fault reported(String pointer, Object value, String evidence) {
        return new Fault(() -> cluster.nodes.agent(1).overrideStatus(Map.of(pointer, value)), evidence);
    }

    private static Fault accused(String peer, String state) {
        return new Fault(
                () -> cluster.nodes
                        .agent(1)
                        .overrideStatus(Map.of(
                                "/peers", JsonArray.of(cluster.nodes.agent(1).peer(peer, state)))),
                "demo-1 considers " + peer + " suspected or failed");
    }

    private static Fault queried(String query, String evidence) {
        return new Fault(() -> cluster.edit("{rollout: {prometheus: {" + query + "}}}"), evidence);
    }

    /** Answers the query "firing" with one series. Other queries and the hook get 503. */
    private static void answerQuery(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8).contains("firing")) {
                exchange.sendResponseHeaders(503, -1);
                return;
            }
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("""
                    {"status": "success", "data": {"resultType": "vector", "result": [{"metric": {}, "value": [0, "1"]}]}}
                    """.getBytes(StandardCharsets.UTF_8));
        }
    }
}
