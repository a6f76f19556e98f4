package io.ringrift.agent.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.PeerPlan;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.model.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real peers, one of which gets a clock that is two hours ahead and then leads. */
@Tag("slow")
class WrongClockTest {
    private static final long AHEAD = Duration.ofHours(2).toMillis();

    @TempDir
    private Path root;

    private final AtomicReference<PeerId> wrong = new AtomicReference<>();

    @Test
    void aLeaderWithAWrongClockEndsNobodysLock() throws Exception {
        try (RealPeers group = new RealPeers(
                root, voter -> () -> System.currentTimeMillis() + (voter.equals(wrong.get()) ? AHEAD : 0))) {
            PeerId first = group.awaitLeader();
            group.write(first, new Command.AcquireLock("l", "x", 600_000));
            PeerId next = RealPeers.VOTERS.stream()
                    .filter(voter -> !voter.equals(first))
                    .findFirst()
                    .orElseThrow();
            wrong.set(next);

            group.peers.get(first).transfer(next).toCompletableFuture().get(30, TimeUnit.SECONDS);
            await().atMost(RealPeers.PATIENCE)
                    .until(() -> group.peers.get(next).report().leads());
            group.write(next, new Command.Tick());

            Peer leads = group.peers.get(next);
            assertThat(leads.<Boolean>read(state -> state.longPolls().isFree("l")))
                    .isFalse();
            assertThat(leads.read(ReplicatedState::nowMillis)).isLessThan(System.currentTimeMillis() + 60_000);
            assertThat(leads.clock().ahead()).isBetween(Duration.ofMinutes(119), Duration.ofMinutes(121));
        }
    }

    /** Its last entry is as old as the silence; the locks that it grants would end when another leads, who knows better. */
    @Tag("long")
    @Test
    void aVoterThatStartedWhileNobodyWroteKnowsTheTimeWhenItLeads() throws Exception {
        try (RealPeers group = new RealPeers(
                root, voter -> () -> System.currentTimeMillis() - (voter.equals(wrong.get()) ? AHEAD : 0))) {
            PeerId first = group.awaitLeader();
            group.write(first, new Command.Tick());
            PeerId next = RealPeers.VOTERS.stream()
                    .filter(voter -> !voter.equals(first))
                    .findFirst()
                    .orElseThrow();
            wrong.set(next);
            group.peers.get(next).close();
            long silence = System.nanoTime();
            await().atMost(RealPeers.PATIENCE)
                    .until(() ->
                            System.nanoTime() - silence > Duration.ofSeconds(4).toNanos());
            Peer again = group.peer(next, PeerPlan.Way.RESUME);
            group.peers.put(next, again);
            await().atMost(RealPeers.PATIENCE)
                    .until(() -> again.report()
                            .leader()
                            .filter(first.nodeId()::equals)
                            .isPresent());

            group.peers.get(first).transfer(next).toCompletableFuture().get(30, TimeUnit.SECONDS);
            await().atMost(RealPeers.PATIENCE).until(() -> again.report().leads());

            assertThat(again.clock().millis())
                    .isCloseTo(
                            System.currentTimeMillis(),
                            within(Duration.ofSeconds(2).toMillis()));
        }
    }
}
