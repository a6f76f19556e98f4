package com.example.shop;

import io.ringrift.client.Peer;
import io.ringrift.client.RingRift;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Makes this pod a peer for as long as the service takes requests, and knows the other peers. */
@RestController
class RunningPeers {
    private final Stream<List<Peer>> lists;
    private volatile List<Peer> current = List.of();

    RunningPeers(RingRift client) {
        lists = client.peers();
    }

    @EventListener(ApplicationReadyEvent.class)
    void join() {
        new Thread(this::follow, "peers").start();
    }

    private void follow() {
        try {
            lists.forEach(peers -> current = peers);
        } finally {
            // The others take over this pod's share as soon as the stream ends.
            current = List.of();
        }
    }

    @EventListener(ContextClosedEvent.class)
    void leave() {
        lists.close();
    }

    @GetMapping("/peers")
    List<Peer> current() {
        return current;
    }
}
