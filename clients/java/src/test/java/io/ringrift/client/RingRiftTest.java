package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.ringrift.client.StubAgent.Answer;
import io.ringrift.client.StubAgent.Asked;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a client sends, and how often. */
class RingRiftTest {
    private static final Answer WRITTEN = Answer.ok("{\"key\": \"a\", \"version\": 3}");
    private static final Answer UNKNOWN = Answer.refused(504, "OUTCOME_UNKNOWN");

    /** Finds nothing of the machine's own environment. */
    private static RingRift.Builder builder(String... urls) {
        return new RingRift.Builder(Map.of()).url(urls).token("secret").nodeId("n-0");
    }

    /** An address at which nobody answers. */
    private static String closed() throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(StubAgent.freePort());
            return "http://127.0.0.1:" + socket.getLocalPort();
        }
    }

    @Test
    void refusedWorkIsNotSentAgainWithoutItsHeartbeatAndPause() throws IOException {
        Answer unknown = new Answer(400, """
                {"error": "No.", "code": "INVALID_REQUEST", "details": {"unknown": ["0.retry_seconds"]}}""");
        for (Answer refusal : List.of(unknown, Answer.refused(503, "UPGRADE_PENDING"))) {
            try (StubAgent agent = StubAgent.inTurn(refusal, Answer.ok("{\"items\": [{\"work_id\": \"w\"}]}"))) {
                WorkQueue queue = builder(agent.url()).build().work();

                assertThatExceptionOfType(ApiException.class)
                        .isThrownBy(() -> queue.submit(NewWork.of("t")))
                        .matches(refused -> refused.status() == refusal.status());
                assertThat(agent.asked())
                        .extracting(asked -> asked.body().toString())
                        .containsExactly("[{\"work_type\":\"t\",\"heartbeat_seconds\":60,\"retry_seconds\":5}]");
            }
        }
    }

    @Test
    void aChangeIsRepeatedUnderOneKeyUntilItsOutcomeIsKnown() throws IOException {
        try (StubAgent agent = StubAgent.inTurn(UNKNOWN, Answer.refused(503, "NO_QUORUM"), WRITTEN)) {
            assertThat(builder(agent.url()).build().keys().put("a", 1, 2)).isEqualTo(3);

            assertThat(agent.asked()).hasSize(3).allSatisfy(asked -> {
                assertThat(asked.is("PUT", "/kv/a")).isTrue();
                assertThat(asked.credential()).contains("Bearer secret");
                assertThat(asked.body().toString()).isEqualTo("{\"if_version\":2,\"value\":1}");
            });
            assertThat(agent.asked())
                    .extracting(Asked::key)
                    .doesNotContainNull()
                    .containsOnly(agent.asked().get(0).key());
            assertThat(agent.asked().get(0).key()).isPresent();
        }
    }

    @Test
    void theNextAgentIsAskedWhereOneDoesNotAnswer() throws IOException {
        try (StubAgent agent = StubAgent.inTurn(Answer.ok("{\"leader\": \"n-1\", \"epoch\": 7, \"is_self\": false}"))) {
            RingRift client = builder(closed(), agent.url()).build();

            assertThat(client.leader().nodeId()).contains("n-1");
            assertThat(client.leader().epoch()).isEqualTo(7);
            assertThat(agent.asked()).hasSize(2).allSatisfy(asked -> {
                assertThat(asked.key()).isEmpty();
                assertThat(asked.credential()).as("reads may be protected").contains("Bearer secret");
            });
        }
    }

    @Test
    void aRefusalIsNotRepeated() throws IOException {
        try (StubAgent agent = StubAgent.inTurn(Answer.refused(409, "VERSION_CONFLICT"))) {
            assertThatExceptionOfType(ApiException.class)
                    .isThrownBy(() -> builder(agent.url()).build().keys().put("a", 1, 2))
                    .satisfies(refused -> {
                        assertThat(refused.code()).isEqualTo("VERSION_CONFLICT");
                        assertThat(refused.status()).isEqualTo(409);
                        assertThat(refused.details().path("a").asInt()).isEqualTo(1);
                    });
            assertThat(agent.asked()).hasSize(1);
        }
    }

    @Test
    void whatDoesNotPassIsRaisedAfterItsTime() throws IOException {
        try (StubAgent agent = StubAgent.inTurn(Answer.refused(503, "NO_QUORUM"))) {
            RingRift.Builder hasty = builder(agent.url());
            assertThatExceptionOfType(ApiException.class)
                    .isThrownBy(() ->
                            hasty.retryFor(Duration.ofSeconds(2)).build().keys().put("a", 1))
                    .withMessageContaining("majority");
            int repeated = agent.asked().size();
            assertThat(repeated).isGreaterThan(1);

            assertThatExceptionOfType(ApiException.class)
                    .isThrownBy(
                            () -> hasty.retryFor(Duration.ZERO).build().keys().put("a", 1));
            assertThat(agent.asked()).hasSize(repeated + 1);
        }
    }

    @Test
    void whereNobodyAnswersItIsSaidWhatToDo() throws IOException {
        try (StubAgent silent = new StubAgent(question -> StubAgent.silence())) {
            for (String url : List.of(closed(), silent.url())) {
                assertThatExceptionOfType(UnreachableException.class)
                        .isThrownBy(() -> builder(url)
                                .retryFor(Duration.ofMillis(300))
                                .build()
                                .leader())
                        .withMessageContainingAll(url, "set RINGRIFT_URL");
            }
        }
    }

    /** An agent refuses new keys while its memory for them is full. Without one, nobody can tell a repeat from a second change. */
    @Test
    void whatGoesWithoutAKeyIsNotRepeatedWhereItMayHaveTakenEffect() throws IOException {
        Answer full = Answer.refused(507, "LIMIT_EXCEEDED");
        try (StubAgent agent = StubAgent.inTurn(full, Answer.refused(503, "OVERLOADED"), WRITTEN, full, UNKNOWN)) {
            RingRift client = builder(agent.url()).build();
            assertThat(client.keys().put("a", 1)).isEqualTo(3);
            assertThat(agent.asked())
                    .extracting(asked -> asked.key().isPresent())
                    .containsExactly(true, false, false);

            assertThatExceptionOfType(ApiException.class)
                    .isThrownBy(() -> client.keys().put("a", 1))
                    .satisfies(refused -> assertThat(refused.code()).isEqualTo("OUTCOME_UNKNOWN"));
            assertThat(agent.asked()).hasSize(5);
        }
    }

    @Test
    void aStepThatTookEffectIsNotRefusedWhereItsAnswerWasLost() throws IOException {
        String item = "{\"work_id\": \"w\", \"status\": \"%s\", \"attempt\": %d, \"claimed_by\": \"n-0\"}";
        Answer late = Answer.refused(409, "WRONG_STATE");
        WorkItem claimed = new WorkItem(Json.read(item.formatted("claimed", 2).getBytes(StandardCharsets.UTF_8)));
        try (StubAgent agent = StubAgent.inTurn(
                UNKNOWN,
                late,
                Answer.ok(item.formatted("completed", 2)),
                late,
                Answer.ok(item.formatted("completed", 3)))) {
            WorkQueue queue = builder(agent.url()).build().work();
            assertThat(queue.complete(claimed, 1).status()).isEqualTo("completed");

            assertThatExceptionOfType(ApiException.class)
                    .as("a later attempt did it")
                    .isThrownBy(() -> queue.complete(claimed, 1));
        }
    }

    @Test
    void aCredentialThatIsMissingOrWrongIsSaidToBeSo(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "first");
        try (StubAgent agent = StubAgent.inTurn(Answer.refused(401, "UNAUTHORIZED"))) {
            assertThatExceptionOfType(ApiException.class)
                    .isThrownBy(() -> new RingRift.Builder(Map.of())
                            .url(agent.url())
                            .build()
                            .keys()
                            .put("a", 1))
                    .withMessageContaining("No token was sent: set RINGRIFT_CLUSTER_AUTH_TOKEN");

            RingRift client = builder(agent.url()).tokenFile(file).build();
            for (String token : List.of("second", "third")) {
                Files.writeString(file, token);
                assertThatExceptionOfType(ApiException.class)
                        .isThrownBy(() -> client.keys().put("a", 1))
                        .withMessageContaining("comes from RINGRIFT_CLUSTER_AUTH_TOKEN_FILE=" + file);
            }
            assertThat(agent.asked().stream().flatMap(asked -> asked.credential().stream()))
                    .containsExactly("Bearer second", "Bearer third");
        }
    }

    @Test
    void whoeverIsNoAgentIsToldApart() throws IOException {
        try (StubAgent other = StubAgent.inTurn(Answer.ok("<html>"))) {
            assertThatExceptionOfType(ApiException.class)
                    .isThrownBy(() -> builder(other.url()).build().status())
                    .withMessageContaining("is this a RingRift agent?");
        }
    }

    @Test
    void aCallEndsWhenItsThreadIsInterrupted() throws Exception {
        try (StubAgent agent = StubAgent.inTurn(Answer.refused(503, "NO_QUORUM"))) {
            RingRift client = builder(agent.url()).build();
            Thread.currentThread().interrupt();
            assertThatExceptionOfType(CancellationException.class).isThrownBy(client::leader);
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void listsGoOnBehindTheirFirstPageAndNumbersKeepTheirDigits() throws IOException {
        try (StubAgent agent = new StubAgent(
                question -> Answer.ok(
                        question.target().contains("after=")
                                ? "{\"items\": [{\"key\": \"b\", \"value\": null, \"version\": 2}], \"next\": null}"
                                : "{\"items\": [{\"key\": \"a\", \"value\": 12345678901234567890.10, \"version\": 1}], \"next\": \"a b\"}"))) {
            List<KeyValue> found =
                    builder(agent.url()).build().keys().list("ü/").toList();

            assertThat(found).extracting(KeyValue::key).containsExactly("a", "b");
            assertThat(found.get(0).value().toString()).isEqualTo("12345678901234567890.10");
            assertThat(agent.asked())
                    .extracting(Asked::target)
                    .containsExactly("/kv?limit=1000&prefix=%C3%BC%2F", "/kv?limit=1000&prefix=%C3%BC%2F&after=a%20b");
        }
    }

    @Test
    void anAgentBehindTlsIsTrustedWhereItsAuthorityIs(@TempDir Path directory) throws Exception {
        char[] password = "for-tests".toCharArray();
        KeyStore keys = keys(directory.resolve("keys.p12"), password);
        KeyManagerFactory own = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        own.init(keys, password);
        TrustManagerFactory trusted = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trusted.init(keys);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(own.getKeyManagers(), trusted.getTrustManagers(), null);
        HttpsServer server = HttpsServer.create(StubAgent.freePort(), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));

        try (StubAgent agent = new StubAgent(server, question -> Answer.ok("{\"epoch\": 1}"))) {
            String url = agent.url().replace("http:", "https:");
            assertThat(builder(url).tls(tls).build().leader().epoch()).isEqualTo(1);
            assertThatExceptionOfType(UnreachableException.class)
                    .isThrownBy(
                            () -> builder(url).retryFor(Duration.ZERO).build().leader())
                    .withMessageContaining("certification path");
        }
    }

    /** The JDK makes certificates by its program alone. */
    private static KeyStore keys(Path file, char[] password) throws Exception {
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-keystore",
                        file.toString(),
                        "-storepass",
                        new String(password),
                        "-alias",
                        "agent",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=agent",
                        "-ext",
                        "san=ip:127.0.0.1")
                .inheritIO()
                .start();
        assertThat(keytool.waitFor()).isZero();
        KeyStore pair = KeyStore.getInstance(file.toFile(), password);
        // A key's own certificate is not trusted; the same one by itself is.
        pair.setCertificateEntry("authority", pair.getCertificate("agent"));
        return pair;
    }
}
