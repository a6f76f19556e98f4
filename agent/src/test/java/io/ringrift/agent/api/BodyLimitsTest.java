package io.ringrift.agent.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.http.validation.Body;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Large bodies that were only announced have taken all of their limit. Raft is off, so a body that was read gets RAFT_DISABLED. */
class BodyLimitsTest {
    private static final String HEAD =
            "PUT /kv/a HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer " + TestAgent.TOKEN + "\r\n";
    private static final String LARGE = "Expect: 100-continue\r\nContent-Length: " + Body.MAX_BYTES + "\r\n\r\n";

    private final TestAgent agent = TestAgent.standard();
    private final List<RawHttp> admitted = new ArrayList<>();

    @BeforeEach
    void fill() {
        for (long bytes = 0; bytes < Runtime.getRuntime().maxMemory() / 64; bytes += Body.MAX_BYTES) {
            admitted.add(new RawHttp(agent.port()).send(HEAD + LARGE));
            assertThat(admitted.getLast().readHead()).startsWith("HTTP/1.1 100 ");
        }
    }

    @AfterEach
    void close() {
        admitted.forEach(RawHttp::close);
        agent.close();
    }

    @Test
    void smallerBodiesPassAndALargeOneWaitsForItsTurn() throws Exception {
        try (RawHttp large = new RawHttp(agent.port()).send(HEAD + LARGE);
                RawHttp chunked = new RawHttp(agent.port()).send(HEAD + chunked(20_000));
                RawHttp smallChunked = new RawHttp(agent.port()).send(HEAD + chunked(100))) {
            assertThat(agent.change("PUT", "/kv/a", value(100)).body()).contains("RAFT_DISABLED");
            assertThat(agent.change("PUT", "/kv/a", value(100_000)).body()).contains("RAFT_DISABLED");
            assertThat(smallChunked.readUntil("}}")).contains("RAFT_DISABLED");
            assertThat(large.socket.getInputStream().available()).isZero();
            assertThat(chunked.socket.getInputStream().available()).isZero();

            admitted.removeLast().close();
            admitted.removeLast().close();

            assertThat(large.readHead()).startsWith("HTTP/1.1 100 ");
            assertThat(chunked.readUntil("}}")).contains("RAFT_DISABLED");
        }
    }

    @Test
    void aStalledSenderMakesRoomForOneThatWaits() {
        try (RawHttp waiting = new RawHttp(agent.port()).send(HEAD + chunked(20_000))) {
            // The answer comes after the agent has read the request above.
            agent.change("PUT", "/kv/a", value(100));
            agent.now.updateAndGet(now -> now.plusSeconds(4));

            assertThat(waiting.readUntil("}}")).contains("RAFT_DISABLED");
            assertThat(admitted.getFirst().readUntil("}}")).contains("OVERLOADED", "too slowly");
        }
    }

    @Test
    void aBodyThatWaitsForTooLongIsRefusedAndItsConnectionServesOn() {
        admitted.forEach(sender -> sender.send(new byte[Body.MAX_BYTES - 1]));
        try (RawHttp waiting = new RawHttp(agent.port()).send(HEAD + chunked(20_000))) {
            // The clock must not move before the agent has read the requests above.
            agent.change("PUT", "/kv/a", value(100_000));
            await().pollInterval(Duration.ofMillis(200)).until(() -> {
                agent.now.updateAndGet(now -> now.plusMillis(agent.now.get().toSeconds() < 107 ? 3_000 : 0));
                return waiting.socket.getInputStream().available() > 0;
            });

            assertThat(waiting.readUntil("}}")).contains("OVERLOADED", "too many bodies");
            assertThat(waiting.send(HEAD + chunked(100)).readUntil("}}")).contains("RAFT_DISABLED");
        }
    }

    private static String value(int length) {
        return "{\"value\": \"" + "x".repeat(length) + "\"}";
    }

    private static String chunked(int length) {
        String body = value(length);
        return "Transfer-Encoding: chunked\r\n\r\n" + Integer.toHexString(body.length()) + "\r\n" + body
                + "\r\n0\r\n\r\n";
    }
}
