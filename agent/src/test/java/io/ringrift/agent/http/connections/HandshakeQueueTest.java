package io.ringrift.agent.http.connections;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.http.connections.HandshakeQueue.Decisions;
import io.ringrift.agent.http.connections.RateLimit.Rate;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HandshakeQueueTest {
    private static final Decisions<Integer> NONE = new Decisions<>(List.of(), List.of());

    private final HandshakeQueue<Integer> queue = new HandshakeQueue<>(new RateLimit(new Rate(1, 1), new Rate(2, 2)));

    @Test
    void aConnectionOverTheLimitWaitsForARefund() {
        assertThat(begin(1, "proxy").admit()).containsExactly(1);
        assertThat(begin(2, "proxy")).isEqualTo(NONE);
        assertThat(begin(3, "proxy")).isEqualTo(NONE);

        queue.settle(1, true);
        assertThat(queue.decide(Duration.ZERO)).isEqualTo(new Decisions<>(List.of(2), List.of()));

        queue.settle(2, false);
        assertThat(queue.decide(Duration.ZERO)).isEqualTo(new Decisions<>(List.of(), List.of(3)));
    }

    @Test
    void allAddressesShareALimitThatTimeRefills() {
        assertThat(begin(1, "a").admit()).containsExactly(1);
        assertThat(begin(2, "b").admit()).containsExactly(2);
        assertThat(begin(3, "c")).isEqualTo(NONE);

        assertThat(queue.decide(Duration.ofMillis(500)).admit()).containsExactly(3);
    }

    @Test
    void silentConnectionsAreFreeAndTheOldestMakesRoom() {
        int most = HandshakeQueue.MAX_BEFORE_HANDSHAKE;
        IntStream.range(0, most)
                .forEach(silent -> assertThat(queue.opened(silent)).isEmpty());

        assertThat(queue.opened(most)).contains(0);
        assertThat(begin(most + 1, "a").admit()).containsExactly(most + 1);
    }

    private Decisions<Integer> begin(int connection, String address) {
        queue.opened(connection);
        queue.sentFirstBytes(connection, address);
        return queue.decide(Duration.ZERO);
    }
}
