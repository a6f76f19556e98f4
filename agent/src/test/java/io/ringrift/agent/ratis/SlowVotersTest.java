package io.ringrift.agent.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.raft.PeerId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis follows the election timeout that the agent gives it while it runs. */
@Tag("slow")
class SlowVotersTest {
    @Test
    void slowVotersWaitLongerForTheirLeaderButItsLeaseDoesNotGrow(@TempDir Path root) throws Exception {
        try (RealPeers group = new RealPeers(root, voter -> System::currentTimeMillis)) {
            PeerId leader = group.awaitLeader();
            Peer leading = group.peers.get(leader);
            group.slowdown = cpuTime -> Duration.ofSeconds(3);

            // Each follower first ends the wait that it began with the old timeout.
            await().during(Duration.ofMillis(1_500))
                    .until(() -> leading.leaseLeft().orElse(Duration.ZERO).toMillis() <= 400);

            // The leader is silent long before close returns, so the time counts from the call.
            long silentSince = System.nanoTime();
            CompletableFuture<Void> closing = CompletableFuture.runAsync(group.peers.remove(leader)::close);
            assertThat(group.awaitLeader()).isNotEqualTo(leader);
            assertThat(Duration.ofNanos(System.nanoTime() - silentSince)).isGreaterThan(Duration.ofSeconds(2));
            closing.join();
        }
    }
}
