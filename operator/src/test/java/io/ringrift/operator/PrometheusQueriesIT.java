package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.PrometheusSpec;
import io.ringrift.operator.rollout.QueryResults.Outcome;
import io.ringrift.operator.rollout.QueryResults.Result;
import io.ringrift.operator.rollout.hooks.Hooks;
import io.ringrift.operator.rollout.hooks.PrometheusQueries;
import io.ringrift.operator.rollout.hooks.PrometheusServer;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** {@code spec.rollout.prometheus}, with a real Prometheus in which one alert always fires. */
@ExtendWith(SharedKubeApi.class)
class PrometheusQueriesIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String FIRING = "ALERTS{alertstate=\"firing\"}";
    private static final String QUIET = "ALERTS{alertname=\"Other\"}";

    private static Vertx vertx;
    private static Process process;
    private static String url;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        Files.writeString(
                directory.resolve("rules.yaml"),
                "groups: [{name: a, rules: [{alert: LossIsNaN, expr: vector(1), labels: {team: secret}}]}]");
        Path config = Files.writeString(
                directory.resolve("prometheus.yaml"),
                "{global: {evaluation_interval: 1s}, rule_files: [rules.yaml], remote_read: [{read_recent: true,"
                        + " required_matchers: {store: down}, url: 'http://127.0.0.1:" + freePort() + "'}]}");
        Process finder = new ProcessBuilder("../hack/prometheus")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String programs = new String(finder.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        String address = "127.0.0.1:" + freePort();
        url = "http://" + address;
        vertx = Vertx.vertx();
        process = new ProcessBuilder(
                        programs + "/prometheus",
                        "--config.file=" + config,
                        "--storage.tsdb.path=" + directory.resolve("data"),
                        "--web.listen-address=" + address)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
        await().atMost(PATIENCE).ignoreExceptions().until(() -> {
            try (var alerts =
                    URI.create(url + "/api/v1/query?query=ALERTS").toURL().openStream()) {
                return new String(alerts.readAllBytes(), StandardCharsets.UTF_8).contains("firing");
            }
        });
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (process != null) {
            process.destroyForcibly().waitFor();
        }
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @Test
    void anySeriesIsAnObjectionAndOnlyCountAndAlertNamesAreShown() {
        assertThat(ask(url, FIRING))
                .isEqualTo(new Result(Outcome.SERIES, "spec.rollout.prometheus.failIf returns 1 series (LossIsNaN)"));
        assertThat(ask(url, QUIET + " # a comment")).isEqualTo(Result.EMPTY);
        assertThat(ask(url, "vector(0) / 0").outcome()).isEqualTo(Outcome.SERIES);
        assertThat(ask(url, "hour() < 8 or hour() >= 8").outcome()).isEqualTo(Outcome.SERIES);
        String many = IntStream.range(0, 20)
                .mapToObj(n -> "label_replace(vector(1), 'alertname', 'a" + n + "', '', '')")
                .collect(Collectors.joining(" or "));
        assertThat(ask(url, many).words()).contains("at least 5 series");
    }

    @Test
    void whatCannotBeAnsweredSaysWhy() throws IOException {
        assertError(ask(url, "up{"), "Prometheus refused it: parse error");
        assertError(ask(url, "1 + 1"), "expected type instant vector");
        assertError(ask(url + "/wrong", QUIET), "answered 404");
        assertError(ask("http://127.0.0.1:" + freePort(), QUIET), "Prometheus did not answer");
        assertError(queries(Optional.empty()).results(failIf(QUIET)).failIf(), "the chart's prometheus.url");
    }

    @Test
    void theTokenIsSentAndAnEndlessAnswerIsCutOff() {
        var authorization = new CompletableFuture<String>();
        String server = serve(request -> {
            authorization.complete(request.getHeader("Authorization"));
            request.response().setChunked(true).write("x".repeat(1 << 20));
        });
        assertError(ask(server, QUIET), "Prometheus did not answer");
        assertThat(authorization).isCompletedWithValue("Bearer token");
    }

    @Test
    void anEmptyResultCountsOnlyIfItIsComplete() {
        assertError(ask(url, "up{store='down'}"), "may be incomplete");
        assertThat(ask(url, "up{store='down'} or vector(1)").outcome()).isEqualTo(Outcome.SERIES);
        assertThat(ask(url, "quantile(2, vector(1)) < 0"))
                .as("a warning about the expression")
                .isEqualTo(Result.EMPTY);

        var form = new CompletableFuture<String>();
        String partial = serve(request -> request.bodyHandler(body -> {
            form.complete(body.toString());
            request.response().end("{\"isPartial\": true, \"data\": {\"result\": []}}");
        }));
        assertError(ask(partial, QUIET), "may be incomplete");
        assertThat(form.join()).contains("&partial_response=false&deny_partial_response=1&");
    }

    @Test
    void aServerThatRefusesUnknownParametersIsAskedWithoutThem() {
        String strict = serve(request -> request.bodyHandler(body -> {
            boolean valid = body.toString().matches("query=[^&]*ALERTS[^&]*");
            request.response()
                    .setStatusCode(valid ? 200 : 400)
                    .end(valid ? "{\"data\": {\"result\": []}}" : "{\"error\": {\"message\": \"Unknown name\"}}");
        }));

        assertThat(ask(strict, QUIET)).isEqualTo(Result.EMPTY);
        assertError(ask(strict, "up"), "refused it: Unknown name");
        assertError(ask(serve(request -> request.response().setStatusCode(400).end("no org id")), QUIET), "no org id");
    }

    @Test
    void headersAreSentAndNeverQuoted() {
        var sent = new CompletableFuture<String>();
        String server = serve(request -> {
            sent.complete(request.getHeader("X-Scope-OrgID") + ", " + request.getHeader("Authorization"));
            request.response().end("{\"data\": {\"result\": []}}");
        });
        var environment = new HashMap<>(
                Map.of("RINGRIFT_PROMETHEUS_URL", server, "RINGRIFT_PROMETHEUS_HEADERS_REQUIRED", "true"));
        assertError(ask(environment, QUIET), "headersSecret is missing");
        environment.put("RINGRIFT_PROMETHEUS_HEADERS", "X-Scope-OrgID: a\nBasic dTpw");
        assertThat(ask(environment, QUIET).words()).contains("line 2").doesNotContain("dTpw");
        environment.put("RINGRIFT_PROMETHEUS_HEADERS", "X-Scope-OrgID: a|b\r\n\nauthorization: Basic dTpw\n");
        assertThat(ask(environment, QUIET)).isEqualTo(Result.EMPTY);
        assertThat(sent).isCompletedWithValue("a|b, Basic dTpw");
    }

    @Test
    @Tag("long")
    void theQueriesHoldAndFailARollout(KubeApi api) {
        String namespace = api.newNamespace();
        try (var _ = RunningOperator.withPrometheus(
                        new PrometheusServer(url, Optional.empty(), Optional.empty()), api, namespace);
                var cluster = new TestCluster(api.client(), namespace, "queries")
                        .create("{stage: 0, replicas: 3, rollout: {soak: 0s, verify: 5m}}")
                        .run(3)) {
            cluster.awaitCondition("Ready", "True");
            edit(cluster, QUIET, "up{");
            awaitMessage(cluster, "stage 1 waits: spec.rollout.prometheus.holdWhile has no answer");
            cluster.awaitCondition("Degraded", "True");

            edit(cluster, QUIET, FIRING);
            awaitMessage(cluster, "stage 1 waits: spec.rollout.prometheus.holdWhile returns 1 series");

            edit(cluster, QUIET, QUIET);
            cluster.awaitStatus("the canary", status -> status.phase() == Phase.VERIFYING);
            edit(cluster, FIRING, QUIET);
            cluster.awaitStatus("the rollback", status -> status.phase() == Phase.DEGRADED);
            assertThat(cluster.status().stage()).isZero();
            assertThat(cluster.status().rollout().failure()).contains("failIf returns 1 series (LossIsNaN)");

            cluster.edit("{stage: 0, rollout: {soak: 2s, prometheus: {failIf: \"up{store='down'}\"}}}");
            cluster.awaitMessage("Soaked", "paused until Prometheus answers");
            await().during(Duration.ofSeconds(3))
                    .atMost(PATIENCE)
                    .until(() -> !cluster.condition("Soaked").getStatus().equals("True"));
            cluster.edit("{rollout: {prometheus: {failIf: up}}}");
            cluster.awaitCondition("Soaked", "True");
        }
    }

    private static String serve(Handler<HttpServerRequest> handler) {
        var listening = vertx.createHttpServer().requestHandler(handler).listen(0, "127.0.0.1");
        return "http://127.0.0.1:"
                + listening.toCompletionStage().toCompletableFuture().join().actualPort();
    }

    private static void edit(TestCluster cluster, String failIf, String holdWhile) {
        JsonObject queries = new JsonObject().put("failIf", failIf).put("holdWhile", holdWhile);
        cluster.edit(
                "{stage: 1, rollout: {prometheus: " + queries.encodePrettily().replace('\n', ' ') + "}}");
    }

    private static void awaitMessage(TestCluster cluster, String words) {
        cluster.awaitStatus(words, status -> status.rollout().message().contains(words));
    }

    private static void assertError(Result result, String words) {
        assertThat(result.outcome()).isEqualTo(Outcome.ERROR);
        assertThat(result.words()).contains(words);
    }

    private static Result ask(String server, String query) {
        return ask(Map.of("RINGRIFT_PROMETHEUS_URL", server, "RINGRIFT_PROMETHEUS_TOKEN", "token"), query);
    }

    private static Result ask(Map<String, String> environment, String query) {
        PrometheusQueries queries = queries(PrometheusServer.of(environment));
        queries.ask(failIf(query));
        return await().atMost(PATIENCE)
                .until(() -> queries.results(failIf(query)).failIf(), result -> result.outcome() != Outcome.PENDING);
    }

    private static PrometheusSpec failIf(String query) {
        return new PrometheusSpec(query, null);
    }

    private static PrometheusQueries queries(Optional<PrometheusServer> server) {
        return new Hooks(vertx, Set.of(), Optional.empty(), server, InstantSource.system()).queries();
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
