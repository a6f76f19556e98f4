package io.ringrift.agent.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.raft.RaftTimes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What real voters tell a candidate of their former leader. */
class LeaseSuccessionTest {
    private static final RaftTimes TIMES = RaftTimes.of(RaftProfile.THROTTLED);

    @TempDir
    Path root;

    @Test
    void theLeaseOfASilentLeaderAgesBeforeTheElectionButNeverTooFast() throws Exception {
        try (RealPeers group = new RealPeers(root, voter -> System::currentTimeMillis)) {
            Peer former = group.peers.remove(group.awaitLeader());
            long renewed = lastRenewal(former);
            former.close();
            long closed = System.nanoTime();

            Peer next = group.peers.get(group.awaitLeader());
            Duration atLeast = since(closed).minus(TIMES.min().dividedBy(2));

            assertThat(next.report().formerLeaseAge()).isBetween(atLeast, since(renewed));
        }
    }

    @Test
    void aForcedElectionDoesNotShortenTheLeaseOfALeaderThatLives() throws Exception {
        try (RealPeers group = new RealPeers(root, voter -> System::currentTimeMillis)) {
            PeerId former = group.awaitLeader();
            Peer next = group.peers.get(RealPeers.VOTERS.get(former.equals(RealPeers.VOTERS.get(0)) ? 1 : 0));
            var committed = group.peers.get(former).report().commitIndex();
            await().atMost(RealPeers.PATIENCE)
                    .until(() -> next.report().commitIndex().equals(committed));
            long renewed = lastRenewal(group.peers.get(former));

            next.stand(former);

            RaftReport elected = await().atMost(RealPeers.PATIENCE).until(next::report, RaftReport::leads);
            assertThat(elected.formerLeaseAge()).isLessThanOrEqualTo(since(renewed));
        }
    }

    /** Errs towards an earlier moment. */
    private static long lastRenewal(Peer leader) {
        return await().atMost(RealPeers.PATIENCE)
                .until(
                        () -> {
                            long now = System.nanoTime();
                            return leader.leaseLeft()
                                    .map(left -> now - TIMES.lease().minus(left).toNanos());
                        },
                        Optional::isPresent)
                .orElseThrow();
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
