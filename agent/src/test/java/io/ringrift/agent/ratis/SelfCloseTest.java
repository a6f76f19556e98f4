package io.ringrift.agent.ratis;

import static io.ringrift.agent.ratis.RealPeers.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.raft.PeerId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SelfCloseTest {
    @Test
    void closingAPeerThatIsClosingItselfWaitsForTheEnd(@TempDir Path root) throws IOException {
        try (RealPeers group = new RealPeers(root, voter -> System::currentTimeMillis)) {
            PeerId leader = group.awaitLeader();
            RaftServer.Division division = group.divisions.get(leader);
            Thread.ofPlatform().start(division::close);
            await().atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> division.getInfo().getLifeCycleState().isClosingOrClosed());

            group.peers.remove(leader).close();

            assertThat(division.getInfo().getLifeCycleState()).isEqualTo(LifeCycle.State.CLOSED);
        }
    }
}
