package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.ringrift.client.Peer;
import io.ringrift.client.RingRift;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.test.web.servlet.assertj.MockMvcTester;

class RunningPeersTest {
    @Test
    void theNewestListIsServedAndTheStreamIsClosed() {
        RingRift client = mock();
        Runnable closed = mock();
        List<Peer> newest = List.of(new Peer("pod-0", "pod-0.example", true));
        when(client.peers()).thenReturn(Stream.of(List.<Peer>of(), newest).onClose(closed));
        RunningPeers peers = new RunningPeers(client);

        peers.join();
        await().until(() -> peers.current().equals(newest));
        assertThat(MockMvcTester.of(peers).get().uri("/peers")).bodyText().contains("pod-0.example");

        peers.leave();
        verify(closed).run();
    }
}
