package io.ringrift.agent.ratis;

import static io.ringrift.agent.ratis.RealPeers.PATIENCE;
import static io.ringrift.agent.ratis.RealPeers.VOTERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.membership.Address;
import io.ringrift.agent.process.FreePorts;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.PeerPlan;
import io.ringrift.agent.ratis.storage.RaftDirectory;
import io.ringrift.agent.state.model.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class NewcomerTest {
    private static final PeerId FOURTH = new PeerId("worker-3", "00000004");
    private static final List<PeerId> FOUR =
            Stream.concat(VOTERS.stream(), Stream.of(FOURTH)).toList();

    @TempDir
    private Path root;

    private RealPeers group;
    private PeerId leader;

    @BeforeEach
    void found() throws IOException {
        group = new RealPeers(root, voter -> System::currentTimeMillis);
        group.addresses.put(FOURTH, new Address("127.0.0.1", FreePorts.take(1).getFirst()));
        group.peers.values().forEach(peer -> peer.addresses(group.addresses));
        leader = group.awaitLeader();
    }

    @AfterEach
    void close() {
        group.close();
    }

    @Tag("long")
    @Test
    void aBusyLeaderGivesUpASilentNewcomer() {
        var added = group.peers.get(leader).reconfigure(VOTERS, FOUR).toCompletableFuture();

        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(() -> {
            group.write(leader, new Command.PutKey("key", new byte[1], OptionalLong.empty()));
            return added.isCompletedExceptionally();
        });
    }

    /** A former voter may have run for election while it was cut off and removed. */
    @Test
    void aNewcomerWithAHigherTermIsAdded() throws IOException {
        group.peer(FOURTH, PeerPlan.Way.JOIN).close();
        RaftDirectory directory = group.directory(FOURTH);
        Files.writeString(
                directory.root().resolve(directory.groupId(1) + "/current/raft-meta"), "term=50\nvotedFor=\n");

        addTheFourth();

        assertThat(group.peers.get(leader).report().term()).isGreaterThan(50);
    }

    @Test
    void threeOfFourElectALeaderAlthoughOneHasRestartedDuringItsRemoval() throws Exception {
        addTheFourth();
        group.awaitCaughtUp(leader, FOURTH);
        PeerId informed = RealPeers.without(leader).getFirst();
        group.awaitCaughtUp(leader, informed);
        try (var proxy = new OneWayProxy()) {
            Peer leading = group.peers.get(leader);
            Map<PeerId, Address> reached = group.unreachable();
            reached.put(informed, proxy.before(informed, group).get(informed));
            reached.put(FOURTH, group.addresses.get(FOURTH));
            leading.addresses(reached);
            leading.reconfigure(FOUR, VOTERS);
            await().atMost(PATIENCE)
                    .until(() -> Stream.of(informed, FOURTH)
                            .allMatch(voter ->
                                    group.peers.get(voter).report().voters().size() == 3));
            group.close();
        }
        group.peers.remove(leader);

        for (PeerId voter : List.copyOf(group.peers.keySet())) {
            group.peers.put(voter, group.peer(voter, PeerPlan.Way.RESUME));
        }

        assertThat(group.awaitLeader()).isEqualTo(informed);
    }

    @Test
    void aNewcomerVotesOnlyOnceItHasReadItsSnapshot() throws Exception {
        group.write(leader, new Command.PutKey("key", new byte[1], OptionalLong.empty()));
        Peer leading = group.peers.get(leader);
        leading.snapshot().toCompletableFuture().get();
        Peer fourth = group.peer(FOURTH, PeerPlan.Way.JOIN);
        group.peers.put(FOURTH, fourth);
        StateMachine newcomer = group.divisions.get(FOURTH).getStateMachine();

        // The snapshot cannot be read while this holds the state's lock.
        CompletionStage<Void> added = fourth.read(locked -> {
            CompletionStage<Void> change = leading.reconfigure(VOTERS, FOUR);
            await().atMost(PATIENCE).until(() -> newcomer.getLifeCycleState() == LifeCycle.State.PAUSED);
            await().during(Duration.ofSeconds(1))
                    .until(() -> leading.report().voters().size() == VOTERS.size());
            return change;
        });

        assertThat(added).succeedsWithin(PATIENCE);
    }

    /** Repeats the order at whoever leads, as the agents do. */
    private void addTheFourth() throws IOException {
        Peer fourth = group.peer(FOURTH, PeerPlan.Way.JOIN);
        fourth.abstain(true);
        group.peers.put(FOURTH, fourth);
        await().atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(ExecutionException.class)
                .until(() -> {
                    leader = group.awaitLeader();
                    Peer leading = group.peers.get(leader);
                    leading.reconfigure(leading.report().voters(), FOUR)
                            .toCompletableFuture()
                            .get();
                    return true;
                });
    }
}
