package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.ringrift.client.StubAgent.Answer;
import io.ringrift.client.StubAgent.Asked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransportTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String ITEM =
            "{\"work_id\": \"w\", \"work_type\": \"t\", \"attempt\": 1, \"claimed_by\": \"n-0\"}";
    private static final Answer CLAIMED = Answer.ok("{\"items\": [" + ITEM + "]}");

    private static RingRift.Builder client(StubAgent agent) {
        return new RingRift.Builder(Map.of()).url(agent.url()).nodeId("n-0");
    }

    private static long count(StubAgent agent, String target) {
        return agent.asked().stream().filter(asked -> asked.is("POST", target)).count();
    }

    @ParameterizedTest
    @CsvSource({"404, not found", "200, {}", "200, {\"status\": \"ok\"}", "302, <html>"})
    void aWorkerThatStartsDuringAProxysOutageKeepsTrying(int status, String page) throws IOException {
        AtomicInteger claims = new AtomicInteger();
        try (StubAgent agent = new StubAgent(asked -> !asked.is("POST", "/work/claim")
                        ? Answer.ok(ITEM)
                        : switch (claims.incrementAndGet()) {
                            case 1 -> new Answer(status, page);
                            case 2 -> CLAIMED;
                            default -> StubAgent.silence();
                        });
                Worker worker =
                        client(agent).build().worker().on("t", work -> 1).start()) {
            await().atMost(PATIENCE).until(() -> count(agent, "/work/w/complete") == 1);
        }
    }

    @Test
    void aLeaderTaskWarnsOfAnOutageButNotOfEachRequest() throws IOException {
        try (Logged logged = new Logged();
                StubAgent agent = new StubAgent(asked -> Answer.refused(503, "NOT_READY"));
                Leadership leadership = client(agent).build().leadership().start(cluster -> {})) {
            await().atMost(PATIENCE).until(() -> agent.asked().size() > 15);

            assertThat(logged.with("Cannot determine the leader")).isNotEmpty();
            assertThat(logged.with("POST /leader/tasks"))
                    .noneMatch(line -> line.getMessage().startsWith("POST"));
        }
    }

    @ParameterizedTest
    @CsvSource({"4, 1", "0, 0"})
    void aLeaderTaskSaysOnceThatItWaitsForASibling(int sinceEpoch, int lines) throws IOException {
        Answer other =
                Answer.ok("{\"leader\": \"a\", \"epoch\": 4, \"is_self\": false, \"since_epoch\": " + sinceEpoch + "}");
        try (Logged logged = new Logged();
                StubAgent agent = new StubAgent(asked -> other);
                Leadership leadership = client(agent).build().leadership().start(cluster -> {})) {
            await().atMost(PATIENCE).until(() -> agent.asked().size() > 5);

            assertThat(logged.with("name("))
                    .hasSize(lines)
                    .allMatch(line -> line.getLevel().equals(Level.INFO));
        }
    }

    @Test
    void aDeadlineThatCutsTheLastAttemptKeepsTheReason() throws IOException {
        AtomicInteger asks = new AtomicInteger();
        try (StubAgent agent = new StubAgent(asked -> switch (asks.incrementAndGet()) {
            case 1 -> Answer.ok("{\"epoch\": 1}");
            case 2 -> Answer.refused(503, "NO_QUORUM");
            default -> StubAgent.silence();
        })) {
            client(agent).build().leader();
            RingRift hurried = client(agent).retryFor(Duration.ofSeconds(1)).build();
            assertThatExceptionOfType(UnreachableException.class)
                    .isThrownBy(hurried::leader)
                    .withMessageContaining("majority");
        }
    }

    @Test
    void aDeadlineThatCutsTheLastAttemptKeepsAFailedConnectionAsTheReason() throws IOException {
        AtomicInteger asks = new AtomicInteger();
        try (StubAgent agent = new StubAgent(asked -> switch (asks.incrementAndGet()) {
            case 1 -> Answer.ok("{\"epoch\": 1}");
            case 2 -> throw new IllegalStateException("The stub hangs up.");
            default -> StubAgent.silence();
        })) {
            client(agent).build().leader();
            RingRift hurried = client(agent).retryFor(Duration.ofSeconds(2)).build();
            assertThatExceptionOfType(UnreachableException.class)
                    .isThrownBy(() -> hurried.keys().put("a", 1))
                    .withMessageEndingWith("The next attempt timed out.")
                    .withRootCauseInstanceOf(IOException.class);
        }
    }

    @Test
    void anEmptyTokenFileIsNamed(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("token"));
        try (StubAgent agent = StubAgent.inTurn(Answer.refused(401, "UNAUTHORIZED"))) {
            assertThatExceptionOfType(ApiException.class)
                    .isThrownBy(client(agent).tokenFile(file).build()::leader)
                    .withMessageContaining(file + " is empty");
        }
    }

    @Test
    void requestsGoThroughTheProxyOfTheVariable() throws IOException {
        try (StubAgent proxy = StubAgent.inTurn(Answer.ok("{\"epoch\": 1}"))) {
            new RingRift.Builder(Map.of("RINGRIFT_PROXY", proxy.url()))
                    .url("http://agent.invalid:8770")
                    .build()
                    .leader();

            assertThat(proxy.asked()).extracting(Asked::target).containsExactly("http://agent.invalid:8770/leader");
        }
        assertThatExceptionOfType(ConfigurationException.class)
                .isThrownBy(() -> HttpProxy.of("socks5://me:secret@proxy:1"))
                .withMessageStartingWith("RINGRIFT_PROXY=socks5://proxy:1: must be");
    }
}
