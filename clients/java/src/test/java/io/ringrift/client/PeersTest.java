package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.ringrift.client.StubAgent.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class PeersTest {
    private static final Answer SILENCE = new Answer(0, "");

    private final BlockingQueue<Answer> answers = new LinkedBlockingQueue<>(List.of(listing(60, "a", "b")));
    private final StubAgent agent;
    private final RingRift client;
    private final Stream<List<Peer>> stream;

    PeersTest() throws IOException {
        agent = new StubAgent(asked -> asked.method().equals("DELETE") ? Answer.ok("{}") : nextAnswer());
        client = new RingRift.Builder(Map.of()).url(agent.url()).token("secret").build();
        stream = client.peers();
    }

    @AfterEach
    void close() {
        stream.close();
        agent.close();
    }

    private Answer nextAnswer() {
        try {
            Answer next = answers.take();
            return next.equals(SILENCE) ? StubAgent.silence() : next;
        } catch (InterruptedException closed) {
            return Answer.ok("{}");
        }
    }

    static Answer listing(double timeout, String... names) {
        String peers = Stream.of(names)
                .map(name -> "{\"node_id\": \"" + name + "\", \"host\": \"h\"}")
                .collect(Collectors.joining(","));
        return Answer.ok("{\"node_id\": \"a\", \"version\": \"%s\", \"peers\": [%s], \"timeout_seconds\": %s}"
                .formatted(String.join("", names), peers, timeout));
    }

    private Iterator<List<Peer>> afterTheFirstList() {
        Iterator<List<Peer>> lists = stream.iterator();
        assertThat(lists.next()).containsExactly(new Peer("a", "h", true), new Peer("b", "h", false));
        return lists;
    }

    private Stream<String> versionsSent() {
        return agent.asked().stream().map(asked -> asked.body().path("version").asText());
    }

    private boolean hasLeft() {
        String follower = agent.asked().get(0).body().path("follower").asText();
        return agent.asked().stream().anyMatch(asked -> asked.is("DELETE", "/peers/" + follower));
    }

    @Test
    void aSlowReaderStaysAPeerAndGetsTheNewestList() {
        Iterator<List<Peer>> lists = afterTheFirstList();
        answers.addAll(List.of(listing(60, "a"), listing(60, "a", "b", "c")));
        await().untilAsserted(() -> assertThat(versionsSent()).containsExactly("", "ab", "a", "abc"));
        assertThat(agent.asked()).allSatisfy(asked -> {
            assertThat(asked.credential()).contains("Bearer secret");
            assertThat(asked.body().path("until_disconnect").asBoolean()).isTrue();
        });

        assertThat(lists.next()).hasSize(3);

        stream.close();
        assertThat(lists.hasNext()).isFalse();
        await().until(this::hasLeft);
    }

    @Test
    void aSilentAgentEmptiesTheListUntilItAnswers() {
        Iterator<List<Peer>> lists = afterTheFirstList();
        answers.addAll(List.of(listing(1.5, "a", "b"), SILENCE));
        assertThat(lists.next()).isEmpty();

        answers.addAll(List.of(Answer.refused(503, "OVERLOADED"), listing(60, "a", "b")));
        assertThat(lists.next()).hasSize(2);
        assertThat(versionsSent()).startsWith("", "ab", "ab", "", "");
    }

    @Test
    void anAnswerAfterTheAgentsTimeoutIsOutOfDate() {
        Iterator<List<Peer>> lists = afterTheFirstList();
        answers.addAll(List.of(listing(0, "a", "b"), listing(60, "a")));

        assertThat(lists.next()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"403, FORBIDDEN", "404, NOT_FOUND", "401, UNAUTHORIZED"})
    void aRefusalIsThrownAfterAnEmptyList(int status, String code) {
        Iterator<List<Peer>> lists = afterTheFirstList();
        answers.add(Answer.refused(status, code));

        assertThat(lists.next()).isEmpty();
        assertThatExceptionOfType(ApiException.class).isThrownBy(lists::next).matches(it -> it.is(code));
    }

    @ParameterizedTest
    @CsvSource({"429, TOO_MANY_REQUESTS", "401, UNAUTHORIZED", "404, UNKNOWN"})
    void whatAWorkerOutlastsOnlyEmptiesTheList(int status, String code, @TempDir Path directory) throws IOException {
        answers.clear();
        answers.add(Answer.refused(status, code));
        RingRift withFile = new RingRift.Builder(Map.of())
                .url(agent.url())
                .tokenFile(Files.writeString(directory.resolve("token"), "secret"))
                .build();
        try (Stream<List<Peer>> peers = withFile.peers()) {
            Iterator<List<Peer>> lists = peers.iterator();
            assertThat(lists.next()).isEmpty();
            answers.add(listing(60, "a", "b"));
            assertThat(lists.next()).hasSize(2);
        }
    }

    @Test
    void theCurrentPeersAreOnlyRead() {
        assertThat(client.currentPeers()).containsExactly(new Peer("a", "h", true), new Peer("b", "h", false));
        assertThat(agent.asked()).singleElement().matches(asked -> asked.is("GET", "/peers"));
    }

    @Test
    void aReaderThatThrowsLeaves() {
        assertThatExceptionOfType(IllegalStateException.class)
                .isThrownBy(() -> stream.forEach(peers -> {
                    throw new IllegalStateException();
                }));
        await().until(this::hasLeft);
    }

    @Test
    void aReaderThatIsInterruptedLeaves() {
        assertThatExceptionOfType(CancellationException.class)
                .isThrownBy(() -> stream.forEach(peers -> Thread.currentThread().interrupt()));
        assertThat(Thread.interrupted()).isTrue();
        await().until(this::hasLeft);
    }

    @Test
    void anAbandonedStreamLeavesWhenItIsCollected() {
        assertThat(client.peers().findFirst()).isPresent();
        await().until(() -> {
            System.gc();
            return hasLeft();
        });
    }

    @Test
    void thePodsOfPoolsAreToldFromOtherMembers() {
        answers.clear();
        answers.add(Answer.ok("{\"members\": [{\"node_id\": \"a\"}, {\"node_id\": \"b\", \"pool\": \"gpu\"}]}"));

        assertThat(client.poolMembers()).isEqualTo(Map.of("b", "gpu"));
    }
}
