package io.ringrift.agent.ratis;

import io.ringrift.agent.membership.Address;
import io.ringrift.agent.raft.PeerId;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import java.util.HashMap;
import java.util.Map;

/** Passes a leader's requests on to a follower, and drops the answers. */
final class OneWayProxy implements AutoCloseable {
    private final Vertx vertx = Vertx.vertx();
    private final NetClient client = vertx.createNetClient();

    /** Returns the group's addresses, with this proxy's in place of the follower's. */
    Map<PeerId, Address> before(PeerId follower, RealPeers group) {
        Address peer = group.addresses.get(follower);
        int port = vertx.createNetServer()
                .connectHandler(caller -> {
                    caller.pause();
                    client.connect(peer.port(), peer.host())
                            .onSuccess(callee -> caller.pipeTo(callee.handler(answer -> {})));
                })
                .listen(0, peer.host())
                .await()
                .actualPort();
        Map<PeerId, Address> detour = new HashMap<>(group.addresses);
        detour.put(follower, new Address(peer.host(), port));
        return detour;
    }

    @Override
    public void close() {
        vertx.close().await();
    }
}
