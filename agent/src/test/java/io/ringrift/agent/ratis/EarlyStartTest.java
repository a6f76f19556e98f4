package io.ringrift.agent.ratis;

import static io.ringrift.agent.ratis.LoneFollower.NOW;
import static io.ringrift.agent.ratis.LoneFollower.SELF;
import static io.ringrift.agent.ratis.RealPeers.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.ratis.corrections.CorrectedServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class EarlyStartTest {
    @Test
    void aNewcomerOutlastsASilentLeaderBeforeItLearnsThatItVotes(@TempDir Path root) throws IOException {
        try (LoneFollower newcomer = new LoneFollower(root, List.of())) {
            CorrectedServer server = new CorrectedServer(newcomer.server);
            DivisionInfo info = newcomer.division().getInfo();

            assertThat(server.append(LoneFollower.append(NOW, 1, 0, 1))).succeedsWithin(PATIENCE);

            await().during(Duration.ofSeconds(1)).until(info::isAlive);
            assertThat(info.getLifeCycleState()).isEqualTo(LifeCycle.State.STARTING);

            AppendEntriesRequestProto.Builder added = LoneFollower.append(NOW, 1, 1, 1).toBuilder();
            added.getEntriesBuilder(0)
                    .getConfigurationEntryBuilder()
                    .addOldPeers(peer(NOW))
                    .addPeers(peer(NOW))
                    .addPeers(peer(SELF));
            assertThat(server.append(added.build())).succeedsWithin(PATIENCE);
            assertThat(info.getLifeCycleState()).isEqualTo(LifeCycle.State.RUNNING);
        }
    }

    private static RaftPeerProto peer(String id) {
        return RaftPeer.newBuilder().setId(id).setAddress(id).build().getRaftPeerProto();
    }
}
