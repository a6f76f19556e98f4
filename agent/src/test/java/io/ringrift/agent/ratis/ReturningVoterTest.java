package io.ringrift.agent.ratis;

import static io.ringrift.agent.ratis.RealPeers.PATIENCE;
import static io.ringrift.agent.ratis.RealPeers.VOTERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.PeerPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReturningVoterTest {
    @Test
    void aLeaderThatWasElectedDuringARemovalCanAddThatVoterAgain(@TempDir Path root) throws IOException {
        try (RealPeers group = new RealPeers(root, voter -> System::currentTimeMillis)) {
            Map<PeerId, Peer> peers = group.peers;
            PeerId leader = group.awaitLeader();
            List<PeerId> others =
                    VOTERS.stream().filter(voter -> !voter.equals(leader)).toList();
            List<PeerId> remaining = List.of(leader, others.getFirst());
            PeerId removed = others.getLast();

            // Without the other remaining voter, the removal stays half done.
            peers.remove(others.getFirst()).close();
            peers.get(leader).reconfigure(VOTERS, remaining);
            await().atMost(PATIENCE)
                    .until(() -> peers.get(removed).report().voters().size() == 2);
            peers.remove(leader).close();
            peers.remove(removed).close();
            for (PeerId voter : remaining) {
                peers.put(voter, group.peer(voter, PeerPlan.Way.RESUME));
            }
            assertThat(group.awaitLeader()).isEqualTo(leader);
            assertThat(peers.get(leader).report().voters()).hasSameElementsAs(remaining);

            peers.put(removed, group.peer(removed, PeerPlan.Way.RESUME));
            assertThat(peers.get(leader).reconfigure(remaining, VOTERS)).succeedsWithin(PATIENCE);
        }
    }
}
