package io.ringrift.operator.rollout.hooks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.api.HooksSpec;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.rollout.HookVerdict;
import io.ringrift.operator.testing.TlsHook;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Against a server of this test's own. */
class HooksTest {
    private static final ResourceID DEMO = new ResourceID("demo", "games");

    private final Vertx vertx = Vertx.vertx();
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final List<JsonObject> told = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> codes = new ConcurrentHashMap<>();
    private final HttpServer server = vertx.createHttpServer()
            .requestHandler(request -> {
                asked.add(request.path());
                request.bodyHandler(body -> {
                    if (body.length() > 0) {
                        told.add(body.toJsonObject());
                    }
                });
                request.response()
                        .setStatusCode(codes.getOrDefault(request.path(), 200))
                        .putHeader("Location", "/elsewhere")
                        .end("an answer that is nobody's business");
            })
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .join();
    private Instant now = Instant.parse("2026-01-01T12:00:00Z");
    private Hooks hooks = new Hooks(vertx, Set.of("localhost"), Optional.empty(), Optional.empty(), () -> now);

    @AfterEach
    void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    private HooksSpec gate(String path) {
        return new HooksSpec("http://localhost:" + server.actualPort() + path, null);
    }

    private HookVerdict answer(HooksSpec gate, String question) {
        hooks.ask(DEMO, gate, question);
        return await().until(
                        () -> hooks.consent(DEMO, gate).orElseThrow(),
                        hookVerdict -> hookVerdict.question().equals(question));
    }

    @Test
    void anHttpsHookNeedsACertificateOfItsNameFromATrustedCa() {
        try (var good = new TlsHook("localhost");
                var misnamed = new TlsHook("ci.example.com");
                var stranger = new TlsHook("localhost")) {
            String bundle = "# the first\n" + misnamed.ca() + "\n# the second\n" + good.ca();
            hooks = new Hooks(vertx, Set.of("localhost"), Optional.of(bundle), Optional.empty(), () -> now);

            assertThat(objection(good)).isEmpty();
            for (TlsHook refused : List.of(misnamed, stranger)) {
                assertThat(objection(refused).orElseThrow())
                        .contains("the certificate of localhost is not trusted", "hooks.ca");
                assertThat(refused.paths()).isEmpty();
            }
        }
    }

    @Test
    void aPrivateCaThatCannotBeReadIsNamedAndBreaksNothingElse() {
        try (var hook = new TlsHook("localhost")) {
            hooks = new Hooks(vertx, Set.of("localhost"), Optional.of("/etc/ssl/ca.crt"), Optional.empty(), () -> now);
            assertThat(objection(hook).orElseThrow()).contains("hooks.ca", "not a list of certificates in PEM");
            assertThat(answer(gate("/plain"), "1").objection()).isEmpty();
        }
    }

    @Test
    void thePublicCasAreTrustedBesideAPrivateOne() {
        try (var hook = new TlsHook("localhost")) {
            var trust = (X509TrustManager)
                    HookTrust.load(Optional.of(hook.ca())).managers().getTrustManagers()[0];
            assertThat(trust.getAcceptedIssuers())
                    .anyMatch(ca -> ca.getSubjectX500Principal().getName().contains("ISRG Root X1"));
        }
    }

    private Optional<String> objection(TlsHook hook) {
        return answer(new HooksSpec(hook.url("/gate"), null), "1").objection();
    }

    @Test
    void nobodyHasToAgreeWhereNobodyIsNamed() {
        assertThat(hooks.consent(DEMO, new HooksSpec(null, null))).isEmpty();
        assertThat(hooks.consent(DEMO, gate("/yes"))).contains(HookVerdict.UNASKED);
    }

    @Test
    void anAnswerCountsForItsStepAndIsAskedForAgainUntilItIsYes() {
        codes.put("/gate", 503);
        assertThat(answer(gate("/gate"), "1").objection()).contains("localhost answered 503");
        codes.clear();
        hooks.ask(DEMO, gate("/gate"), "1");
        assertThat(asked).as("it was asked a moment ago").hasSize(1);

        now = now.plusSeconds(11);
        hooks.ask(DEMO, gate("/gate"), "1");
        await().until(() ->
                hooks.consent(DEMO, gate("/gate")).equals(Optional.of(new HookVerdict("1", Optional.empty()))));
        assertThat(answer(gate("/gate"), "2").objection()).isEmpty();
        assertThat(asked).hasSize(3);
    }

    @Test
    void leadsNowhereElseAndTellsNothingButTheCode() {
        codes.put("/secret-token", 302);
        assertThat(answer(gate("/secret-token"), "1").objection()).contains("localhost answered 302");
        assertThat(asked).containsExactly("/secret-token");

        HooksSpec inside = new HooksSpec("http://127.0.0.1:" + server.actualPort() + "/", null);
        assertThat(answer(inside, "1").objection().orElseThrow()).startsWith("127.0.0.1 is not an allowed host");
        assertThat(answer(new HooksSpec("http://localhost/%zz", null), "1").objection())
                .contains("the URL has no valid host");
        assertThat(asked).hasSize(1);
    }

    @Test
    void whoDoesNotAnswerIsNamedByHostAlone() {
        int port = server.actualPort();
        server.close().toCompletionStage().toCompletableFuture().join();
        HooksSpec gone = new HooksSpec("http://localhost:" + port + "/secret-token", null);
        assertThat(answer(gone, "1").objection().orElseThrow())
                .startsWith("localhost did not answer")
                .doesNotContain("secret");
    }

    @Test
    void anEventIsToldAsJsonAndATroubleWithItIsRemembered() {
        RingRiftCluster cluster = Serialization.unmarshal("""
                apiVersion: ringrift.io/v1alpha1
                kind: RingRiftCluster
                metadata: {name: demo, namespace: games}
                spec: {stage: 0, rollout: {hooks: {events: "http://localhost:%d/events"}}}
                """.formatted(server.actualPort()), RingRiftCluster.class);
        HooksSpec named = cluster.getSpec().rollout().knownHooks();
        codes.put("/events", 500);
        hooks.tell(cluster, new Transition(true, "RollbackStarted", "why"));
        await().until(() -> hooks.trouble(DEMO, named).isPresent());
        assertThat(hooks.trouble(DEMO, named))
                .contains("spec.rollout.hooks.events did not accept the last Event: localhost answered 500");

        codes.clear();
        hooks.tell(cluster, new Transition(false, "StageReached", "well"));
        await().until(() -> hooks.trouble(DEMO, named).isEmpty());
        assertThat(told)
                .containsExactly(event("Warning", "RollbackStarted", "why"), event("Normal", "StageReached", "well"));
    }

    private JsonObject event(String type, String reason, String message) {
        return new JsonObject()
                .put("namespace", "games")
                .put("name", "demo")
                .put("type", type)
                .put("reason", reason)
                .put("message", message)
                .put("time", now.toString());
    }
}
