package io.ringrift.agent.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.presence.Followers;
import io.ringrift.agent.presence.PeerView;
import io.ringrift.agent.sim.Configs;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real connections, on a clock that only the test moves. */
class PeerRoutesTest {
    /** The version of the first list. */
    private static final String CURRENT = "boot1-1";

    @AutoClose
    private final TestAgent agent = TestAgent.standard();

    @BeforeEach
    void join() {
        show("demo-0");
    }

    @Test
    void aRequestIsHeldUntilTheListChanges() {
        try (RawHttp program = hold()) {
            show("demo-0", "demo-1");
            assertThat(program.readUntil("4.0}"))
                    .contains("{\"node_id\":\"demo-1\",\"host\":\"10.0.0.1\"}")
                    .doesNotContain(CURRENT);
        }
    }

    @Test
    void aFrozenProgramGetsItsAnswerAfterOneSecondAndIsDroppedFiveLater() {
        try (RawHttp program = hold()) {
            advance(1000);
            assertThat(program.readUntil("4.0}")).contains(CURRENT);
            assertThat(advance(4999)).containsExactly(true);
            agent.now.updateAndGet(now -> now.plusMillis(1));
            awaitAnnouncements(true, false);
        }
    }

    @Test
    void aProgramThatEndsDuringItsRequestIsDroppedAtOnce() {
        try (RawHttp _ = hold()) {
            advance(500);
        }
        awaitAnnouncements(true, false);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void aConnectionMayCloseBetweenRequestsUnlessTheFollowerDependsOnIt(boolean untilDisconnect, boolean staysPeer) {
        try (RawHttp program = new RawHttp(agent.port())) {
            program.send(request(JsonObject.of("until_disconnect", untilDisconnect)))
                    .readUntil("4.0}");
        }
        await().until(() -> agent.metric("ringrift_http_connections") == 0);
        assertThat(advance(500)).endsWith(staysPeer);
    }

    @Test
    void aPodIsAPeerUntilItsLastFollowerLeaves() {
        follow("one");
        follow("two");
        agent.change("DELETE", "/peers/one", "");
        assertThat(advance(500)).containsExactly(true);
        agent.change("DELETE", "/peers/two", "");
        assertThat(agent.announcements).containsExactly(true, false);

        follow("three");
        assertThat(advance(199)).as("announcements are paced").containsExactly(true, false);
        assertThat(advance(1)).containsExactly(true, false, true);
    }

    @Test
    void aPodWhoseProgramGetsNoListIsNoPeer() {
        follow("one");
        show();
        assertThat(advance(500)).containsExactly(true, false);
        show("demo-0");
        assertThat(advance(500)).containsExactly(true, false, true);
        agent.dependencies.peers().stop();
        advance(500);
        // The event loop may serve a request before the queued stop.
        awaitAnnouncements(true, false, true, false);
        assertThat(TestAgent.json(follow("one")).getJsonArray("peers")).isEmpty();
    }

    @Test
    void readingThePeersMakesNoPeer() {
        show("demo-0", "demo-1");
        assertThat(currentPeers()).containsExactly("demo-1");
        assertThat(agent.announcements).isEmpty();

        follow("one");
        assertThat(currentPeers()).containsExactly("demo-0", "demo-1");
        advance(5000);
        assertThat(currentPeers()).containsExactly("demo-1");
    }

    @Test
    void beyondTheLimitOnlyNewFollowersAreRefused() {
        for (int i = 0; i < Followers.LIMIT; i++) {
            assertThat(follow("process-" + i).statusCode()).isEqualTo(200);
        }
        assertThat(follow("another").body()).contains("TOO_MANY_REQUESTS", "256");
        assertThat(follow("process-0").statusCode()).isEqualTo(200);
    }

    @Test
    void aPoolsPodIsRefused() {
        agent.view.updateAndGet(view -> view.withConfig(Configs.of("gpus-0").build(Optional.of("gpus"))));
        assertThat(follow("one").body()).contains("WRONG_STATE", "the pool gpus");
        assertThat(agent.announcements).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void anotherPodIsRefusedEvenWithTheTokenAndThroughAMeshProxy() throws IOException {
        try (Socket proxy = new Socket("127.0.0.1", agent.port(), InetAddress.ofLiteral("127.0.0.6"), 0)) {
            proxy.getOutputStream().write(request(new JsonObject()).getBytes(StandardCharsets.UTF_8));
            assertThat(proxy.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 403");
        }
        assertThat(agent.announcements).isEmpty();
    }

    private Stream<String> currentPeers() {
        return TestAgent.json(agent.get("/peers")).getJsonArray("peers").stream()
                .map(peer -> ((JsonObject) peer).getString("node_id"));
    }

    private RawHttp hold() {
        RawHttp program = new RawHttp(agent.port()).send(request(JsonObject.of("version", CURRENT)));
        awaitAnnouncements(true);
        return program;
    }

    private void awaitAnnouncements(Boolean... expected) {
        await().untilAsserted(() -> assertThat(agent.announcements).containsExactly(expected));
    }

    /** Returns the announcements after a request that has made the agent read its clock. */
    private List<Boolean> advance(long millis) {
        agent.now.updateAndGet(now -> now.plusMillis(millis));
        assertThat(agent.change("DELETE", "/peers/unknown", "").statusCode()).isEqualTo(200);
        return agent.announcements;
    }

    private void show(String... nodeIds) {
        var peers = Stream.of(nodeIds)
                .map(nodeId -> new PeerView.Peer(nodeId, "10.0.0.1"))
                .toList();
        agent.dependencies.peers().observe(new PeerView(peers, Duration.ZERO));
    }

    private HttpResponse<String> follow(String follower) {
        return agent.change(
                "POST", "/peers", JsonObject.of("follower", follower).encode());
    }

    private static String request(JsonObject fields) {
        String body = fields.put("follower", "one").encode();
        return "POST /peers HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(TestAgent.TOKEN, body.length(), body);
    }
}
