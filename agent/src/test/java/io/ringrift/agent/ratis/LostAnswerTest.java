package io.ringrift.agent.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.membership.Address;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.state.model.Command;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LostAnswerTest {
    private final Vertx vertx = Vertx.vertx();
    private final NetClient client = vertx.createNetClient();

    @AfterEach
    void close() {
        vertx.close().await();
    }

    @Test
    void theLeaderOfAnIdleLogLearnsThatAFollowerHasCaughtUp(@TempDir Path root) throws Exception {
        try (var group = new RealPeers(root, peer -> System::currentTimeMillis)) {
            PeerId leading = group.awaitLeader();
            Peer leader = group.peers.get(leading);
            PeerId follower = RealPeers.VOTERS.get((RealPeers.VOTERS.indexOf(leading) + 1) % 3);
            awaitCaughtUp(leader, follower);
            Map<PeerId, Address> detour = new HashMap<>(group.addresses);
            detour.put(follower, dropAnswersOf(group.addresses.get(follower)));
            leader.addresses(detour);

            group.write(leading, new Command.PutKey("key", new byte[1], OptionalLong.empty()));
            await().atMost(RealPeers.PATIENCE)
                    .until(() -> group.peers.get(follower).appliedIndex() == leader.appliedIndex());
            assertThat(leader.report().followers().get(follower).behind()).isPositive();
            leader.addresses(group.addresses);

            awaitCaughtUp(leader, follower);
        }
    }

    private static void awaitCaughtUp(Peer leader, PeerId follower) {
        await().atMost(RealPeers.PATIENCE)
                .untilAsserted(() -> assertThat(
                                leader.report().followers().get(follower).behind())
                        .isZero());
    }

    private Address dropAnswersOf(Address peer) {
        int port = vertx.createNetServer()
                .connectHandler(caller -> {
                    caller.pause();
                    client.connect(peer.port(), peer.host())
                            .onSuccess(callee -> caller.pipeTo(callee.handler(answer -> {})));
                })
                .listen(0, peer.host())
                .await()
                .actualPort();
        return new Address(peer.host(), port);
    }
}
