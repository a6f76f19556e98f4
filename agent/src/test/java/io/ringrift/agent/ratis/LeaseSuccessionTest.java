package io.ringrift.agent.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.membership.Address;
import io.ringrift.agent.process.TcpProxy;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.PeerPlan;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.raft.RaftTimes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What real voters tell a candidate of their former leader. */
@Tag("slow")
class LeaseSuccessionTest {
    private static final RaftTimes TIMES = RaftTimes.of(RaftProfile.THROTTLED);
    private static final Duration WAIT = TIMES.lease().multipliedBy(11).dividedBy(10);

    @TempDir
    Path root;

    @Test
    void theLeaseOfASilentLeaderAgesBeforeTheElectionButNeverTooFast() throws Exception {
        try (RealPeers group = new RealPeers(root, voter -> System::currentTimeMillis)) {
            Peer former = group.peers.remove(group.awaitLeader());
            await().until(() -> former.report().formerLeaseAge().isPositive());
            long renewed = lastRenewal(former);
            former.close();

            Peer next = group.peers.get(group.awaitLeader());

            assertThat(next.report().formerLeaseAge())
                    .isBetween(Duration.ZERO, since(renewed).minus(WAIT));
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
            assertThat(elected.formerLeaseAge())
                    .isLessThanOrEqualTo(since(renewed).minus(WAIT));
        }
    }

    @Test
    void aSuccessorWaitsForTheLongerLeaseOfAnotherProfile() throws Exception {
        try (RealPeers group = new RealPeers(root, voter -> System::currentTimeMillis)) {
            PeerId former = group.awaitLeader();
            Peer leader = group.peers.get(former);
            PeerId successor = RealPeers.VOTERS.get(former.equals(RealPeers.VOTERS.get(0)) ? 1 : 0);
            group.peers.get(successor).close();
            Peer next =
                    group.start(new PeerPlan(successor, 1, RealPeers.VOTERS, PeerPlan.Way.RESUME, RaftProfile.STEADY));
            group.peers.put(successor, next);
            // By then the lease that a starting peer assumes is over.
            await().pollDelay(Duration.ofSeconds(1))
                    .atMost(RealPeers.PATIENCE)
                    .until(() ->
                            next.report().commitIndex().equals(leader.report().commitIndex()));
            long renewed = lastRenewal(leader);

            RaftReport elected = await().atMost(RealPeers.PATIENCE)
                    .until(
                            () -> {
                                next.stand(former);
                                return next.report();
                            },
                            RaftReport::leads);

            assertThat(elected.formerLeaseAge())
                    .isLessThanOrEqualTo(since(renewed).minus(WAIT));
        }
    }

    @Test
    void distantFollowersExtendTheLeaseAndTheirVotesWaitForThat() throws Exception {
        Duration roundTrip = Duration.ofMillis(200);
        List<TcpProxy> proxies = new ArrayList<>();
        try (RealPeers group = new RealPeers(root, voter -> System::currentTimeMillis)) {
            PeerId former = group.awaitLeader();
            Peer leader = group.peers.remove(former);
            Map<PeerId, Address> far = new HashMap<>();
            for (PeerId follower : group.peers.keySet()) {
                proxies.add(new TcpProxy(group.addresses.get(follower).port(), false, roundTrip));
                far.put(follower, proxies.getLast().address());
            }
            leader.addresses(far);
            // Without an extension, the lease is at least a round trip old whenever an answer renews it.
            Duration unextended = TIMES.lease().minus(roundTrip);
            await().atMost(RealPeers.PATIENCE)
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> left(leader).compareTo(unextended) < 0);
            long leaseEnd = await().atMost(RealPeers.PATIENCE)
                    .pollInterval(Duration.ofMillis(5))
                    .until(
                            () -> System.nanoTime() + left(leader).toNanos(),
                            end -> end - System.nanoTime() > unextended.toNanos());

            Peer next = group.peers.values().iterator().next();
            next.stand(former);

            RaftReport elected = await().atMost(RealPeers.PATIENCE).until(next::report, RaftReport::leads);
            long acts = System.nanoTime() - elected.formerLeaseAge().toNanos();
            assertThat(acts - leaseEnd).isPositive();
            leader.close();
        } finally {
            for (TcpProxy proxy : proxies) {
                proxy.close();
            }
        }
    }

    @Test
    void aLeadersOwnVoteCoversTheExtensionThatADistantFollowerGrantedIt() throws Exception {
        Duration roundTrip = Duration.ofMillis(120);
        try (RealPeers group = new RealPeers(root, voter -> System::currentTimeMillis)) {
            PeerId former = group.awaitLeader();
            Peer leader = group.peers.get(former);
            List<PeerId> followers = RealPeers.VOTERS.stream()
                    .filter(voter -> !voter.equals(former))
                    .toList();
            PeerId distant = followers.getFirst();
            Peer next = group.peers.get(followers.getLast());
            try (TcpProxy proxy = new TcpProxy(group.addresses.get(distant).port(), false, roundTrip)) {
                Map<PeerId, Address> addresses = new HashMap<>(group.addresses);
                addresses.put(distant, proxy.address());
                leader.addresses(addresses);
                // The distant follower's vote covers its extension, so it must not be the deciding one.
                Map<PeerId, Address> near = new HashMap<>(group.addresses);
                near.remove(distant);
                next.addresses(near);
                Callable<Duration> silence =
                        () -> leader.report().followers().get(distant).silent();
                await().atMost(RealPeers.PATIENCE)
                        .pollInterval(Duration.ofMillis(5))
                        .until(() -> proxy.accepted() > 0);
                // Only an extension makes an answer younger than its round trip.
                await().atMost(RealPeers.PATIENCE)
                        .pollDelay(roundTrip)
                        .pollInterval(Duration.ofMillis(5))
                        .until(silence, age -> age.compareTo(roundTrip.dividedBy(3)) < 0);
                long renewed =
                        System.nanoTime() - TIMES.lease().minus(left(leader)).toNanos();

                next.stand(former);

                RaftReport elected = await().atMost(RealPeers.PATIENCE).until(next::report, RaftReport::leads);
                assertThat(elected.formerLeaseAge())
                        .isLessThanOrEqualTo(since(renewed).minus(WAIT));
            }
        }
    }

    private static Duration left(Peer leader) {
        return leader.leaseLeft().orElse(Duration.ZERO);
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
