package io.ringrift.agent.presence;

import static io.ringrift.agent.membership.MemberState.ALIVE;
import static io.ringrift.agent.membership.MemberState.FAILED;
import static io.ringrift.agent.membership.MemberState.LEFT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.membership.Address;
import io.ringrift.agent.membership.Directory;
import io.ringrift.agent.membership.FailureDetector;
import io.ringrift.agent.membership.Identity;
import io.ringrift.agent.membership.Member;
import io.ringrift.agent.membership.MemberState;
import io.ringrift.agent.membership.MembershipTable;
import io.ringrift.agent.membership.Ports;
import io.ringrift.agent.membership.Presence;
import io.ringrift.agent.membership.Sighting;
import io.ringrift.agent.membership.Verdict;
import io.ringrift.agent.sim.Configs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The member a tracks the member b, whose first run began with incarnation 100. */
class PeerTrackerTest {
    private static final Address ADDRESS = new Address("10.0.0.2", 8770);

    private final Directory directory = new Directory();
    private final Gossip swim = new Gossip();
    private final MembershipTable table = new MembershipTable();
    private final PeerTracker tracker = new PeerTracker("a", directory, swim);
    private MemberState state = ALIVE;
    private Optional<String> pool = Optional.empty();

    @ParameterizedTest
    @CsvSource({"ALIVE,,true", "SUSPECTED,,true", "FAILED,,false", "LEFT,,false", "ALIVE,gpus,false"})
    void onlyLivingMembersOutsideOfPoolsArePeers(MemberState given, String poolName, boolean listed) {
        state = given;
        pool = Optional.ofNullable(poolName);
        assertThat(overHttp(100, new Presence(true, 101)).contains("b")).isEqualTo(listed);
    }

    @Test
    void gossipOutlastsTheEndOfSwim() {
        assertThat(overHttp(100, Presence.NONE)).containsExactly("a");
        assertThat(byGossip(ALIVE, 101, true)).containsExactly("a", "b");
        swim.verdicts = List.of();
        assertThat(names()).containsExactly("a", "b");
        assertThat(overHttp(100, new Presence(false, 103))).containsExactly("a");
    }

    @Test
    void pollsCountWhileGossipIsBlocked() {
        byGossip(ALIVE, 100, false);
        assertThat(overHttp(100, new Presence(true, 101))).containsExactly("a", "b");
        assertThat(byGossip(LEFT, 102, false)).containsExactly("a", "b");
    }

    @Test
    void aLateMessageChangesNothing() {
        overHttp(100, new Presence(true, 101));
        assertThat(overHttp(100, Presence.NONE)).containsExactly("a", "b");
        byGossip(ALIVE, 102, false);
        assertThat(overHttp(100, new Presence(true, 101))).containsExactly("a");
    }

    @Test
    void aRestartedAgentIsNoPeer() {
        byGossip(ALIVE, 101, true);
        assertThat(overHttp(200, Presence.NONE)).containsExactly("a");
    }

    @ParameterizedTest
    @CsvSource({"b.example.com, b.example.com", "10.0.0.9, 10.0.0.2", "fd00::9, 10.0.0.2"})
    void gossipReplacesAnAddressButNoName(String advertised, String listed) {
        admit(100, Presence.NONE, new Address(advertised, 8770));
        byGossip(ALIVE, 200, true);
        assertThat(tracker.view().peers().getLast().host()).isEqualTo(listed);
    }

    @Test
    void anIsolatedAgentHasNoList() {
        swim.isolated = true;
        assertThat(byGossip(ALIVE, 101, true)).isEmpty();
        swim.isolated = false;
        assertThat(names()).containsExactly("a", "b");
    }

    @Test
    void aNewAgentWaitsTwoSecondsForTheRestButNotAfterAScaleUp() {
        directory.configure(Map.of("b", ADDRESS, "c", ADDRESS));
        overHttp(100, new Presence(true, 101));
        assertThat(tracker.view().at(Duration.ofMillis(1999))).isEmpty();
        assertThat(tracker.view().at(Duration.ofSeconds(2))).hasSize(2);

        directory.configure(Map.of("b", ADDRESS));
        assertThat(names()).containsExactly("a", "b");
        directory.configure(Map.of("b", ADDRESS, "d", ADDRESS));
        assertThat(names()).containsExactly("a", "b");
    }

    @Test
    void anAgentThatHasHeardNobodyHasNoListUntilTheOthersHaveFailed() {
        directory.configure(Map.of("b", ADDRESS));
        table.replace(List.of(verdict("a", ALIVE, 1, false)), Duration.ZERO);
        tracker.update(table, false, Duration.ZERO);
        assertThat(tracker.view()).isEqualTo(PeerView.NONE);
        state = FAILED;
        assertThat(names()).containsExactly("a");
    }

    private List<String> overHttp(long run, Presence presence) {
        admit(run, presence, ADDRESS);
        return names();
    }

    private void admit(long run, Presence presence, Address address) {
        directory.admit(new Sighting(new Identity("b", run, run), address, new Ports(1, 2, 3), modes(presence)));
    }

    private List<String> byGossip(MemberState said, long incarnation, boolean peer) {
        swim.verdicts = List.of(verdict("b", said, incarnation, peer));
        return names();
    }

    private List<String> names() {
        table.replace(List.of(verdict("a", ALIVE, 1, false), verdict("b", state, 1, false)), Duration.ZERO);
        tracker.update(table, state != FAILED, Duration.ZERO);
        return tracker.view().at(Duration.ZERO).stream()
                .map(PeerView.Peer::nodeId)
                .toList();
    }

    private Verdict verdict(String nodeId, MemberState said, long incarnation, boolean peer) {
        return new Verdict(
                nodeId,
                said,
                Duration.ZERO,
                Member.Source.SWIM,
                true,
                Optional.of(ADDRESS),
                incarnation,
                Optional.of(modes(Presence.of(peer))),
                List.of(),
                false);
    }

    private Member.Modes modes(Presence presence) {
        return Member.Modes.of(Configs.of("b").build(pool), presence);
    }

    private static final class Gossip implements FailureDetector {
        private List<Verdict> verdicts = List.of();
        private boolean isolated;

        @Override
        public Optional<String> unavailable() {
            return Optional.empty();
        }

        @Override
        public boolean isolated() {
            return isolated;
        }

        @Override
        public long version() {
            return verdicts.hashCode();
        }

        @Override
        public List<Verdict> verdicts() {
            return verdicts;
        }
    }
}
