package io.ringrift.agent.ratis;

import static io.ringrift.agent.ratis.RealPeers.PATIENCE;
import static io.ringrift.agent.ratis.RealPeers.VOTERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.Directories;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.PeerPlan;
import io.ringrift.agent.state.model.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis does not vote with a peer that starts in the middle of its own removal. */
@Tag("slow")
class TwoVotersTest {
    @TempDir
    private Path root;

    private RealPeers group;
    private PeerId leader;
    private PeerId second;
    private PeerId third;

    @BeforeEach
    void removeTheThirdVoter() throws Exception {
        group = new RealPeers(root, voter -> System::currentTimeMillis);
        leader = group.awaitLeader();
        second = VOTERS.get((VOTERS.indexOf(leader) + 1) % 3);
        third = VOTERS.get((VOTERS.indexOf(leader) + 2) % 3);
        assertThat(group.peers.get(leader).reconfigure(VOTERS, List.of(leader, second)))
                .succeedsWithin(PATIENCE);
        group.peers.remove(third).close();
        // Once this is applied, the leader has also stored the new list of voters.
        group.write(leader, new Command.PutKey("kept", new byte[1], OptionalLong.empty()));
        group.awaitCaughtUp(leader, second);
    }

    @AfterEach
    void close() {
        group.close();
    }

    @Test
    void theLastVoterLeadsAfterARestartDuringTheRemovalOfTheOther() throws IOException {
        stopDuringTheRemovalOfTheSecondVoter();

        resume(leader, second);

        assertLeadsWithItsState();
        await().atMost(PATIENCE)
                .until(() -> group.peers.get(leader).report().previousVoters().isEmpty());
    }

    @Tag("long")
    @Test
    void itAlsoLeadsIfTheRemovalHasReachedOnlyTheOthersDisk() throws IOException {
        Path disk = group.directory(leader).root();
        Path earlier = root.resolve("earlier");
        Directories.copy(disk, earlier);
        stopDuringTheRemovalOfTheSecondVoter();
        FileUtils.deleteFully(disk);
        Directories.copy(earlier, disk);

        resume(leader, second);

        assertLeadsWithItsState();
        assertThat(group.peers.get(second).report().voters()).containsExactlyInAnyOrder(leader, second);
    }

    @Test
    void aVoterThatIsDownGivesNoVote() throws IOException {
        long term = group.peers.get(leader).report().term();
        group.close();
        group.peers.clear();

        resume(leader);

        await().during(Duration.ofSeconds(3))
                .atMost(PATIENCE)
                .until(() -> group.peers.get(leader).report().term() == term);
    }

    private void stopDuringTheRemovalOfTheSecondVoter() {
        try (var proxy = new OneWayProxy()) {
            group.peers.get(leader).addresses(proxy.before(second, group));
            group.peers.get(leader).reconfigure(List.of(leader, second), List.of(leader));
            await().atMost(PATIENCE)
                    .until(() -> group.peers.get(second).report().voters().equals(List.of(leader)));
            group.close();
        }
    }

    private void resume(PeerId... voters) throws IOException {
        for (PeerId voter : voters) {
            group.peers.put(voter, group.peer(voter, PeerPlan.Way.RESUME));
        }
    }

    private void assertLeadsWithItsState() {
        assertThat(group.awaitLeader()).isEqualTo(leader);
        assertThat(group.peers.get(leader).report().holdsState()).isTrue();
    }
}
