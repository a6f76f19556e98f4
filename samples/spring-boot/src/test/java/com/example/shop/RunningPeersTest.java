package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.ringrift.client.Peer;
import io.ringrift.client.RingRift;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.test.web.servlet.assertj.MockMvcTester;

class RunningPeersTest {
    @Test
    void theNewestListIsServedUntilThePodLeaves() {
        RingRift client = mock();
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        List<Peer> newest = List.of(new Peer("pod-0", "pod-0.example", true));
        Stream<List<Peer>> untilClosed = Stream.of(newest).filter(list -> !closed.join());
        when(client.peers())
                .thenReturn(Stream.concat(Stream.of(List.<Peer>of(), newest), untilClosed)
                        .onClose(() -> closed.complete(true)));
        RunningPeers peers = new RunningPeers(client);

        peers.join();
        await().until(() -> peers.current().equals(newest));
        assertThat(MockMvcTester.of(peers).get().uri("/peers")).bodyText().contains("pod-0.example");

        peers.leave();
        await().until(() -> peers.current().isEmpty());
    }
}
