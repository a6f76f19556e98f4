package io.ringrift.agent.ratis;

import static io.ringrift.agent.ratis.RealPeers.PATIENCE;
import static io.ringrift.agent.ratis.RealPeers.VOTERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.PeerPlan;
import io.ringrift.agent.state.model.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ReturningVoterTest {
    @Tag("long")
    @Test
    void aLeaderThatWasElectedDuringARemovalCanAddThatVoterAgain(@TempDir Path root) throws IOException {
        try (RealPeers group = new RealPeers(root, voter -> System::currentTimeMillis)) {
            Map<PeerId, Peer> peers = group.peers;
            PeerId leader = group.awaitLeader();
            List<PeerId> others =
                    VOTERS.stream().filter(voter -> !voter.equals(leader)).toList();
            List<PeerId> remaining = List.of(leader, others.getFirst());
            PeerId removed = others.getLast();

            group.awaitCaughtUp(leader, others.getFirst());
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

    @Test
    void aVoterThatAloneHasAWriteCanLeadAlthoughItsRemovalHadBegun(@TempDir Path root) throws Exception {
        try (RealPeers group = new RealPeers(root, voter -> System::currentTimeMillis)) {
            PeerId leader = group.awaitLeader();
            PeerId lagging = RealPeers.without(leader).getFirst();
            PeerId removed = RealPeers.without(leader).getLast();
            group.peers.remove(lagging).close();
            group.write(leader, new Command.PutKey("key", new byte[1], OptionalLong.empty()));

            assertThat(group.peers.get(leader).reconfigure(VOTERS, List.of(leader, lagging)))
                    .failsWithin(PATIENCE);
            group.peers.remove(leader).close();
            group.peers.put(lagging, group.peer(lagging, PeerPlan.Way.RESUME));

            assertThat(group.awaitLeader()).isEqualTo(removed);
        }
    }
}
