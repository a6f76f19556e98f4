package io.ringrift.agent.raft.authority;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.raft.authority.LeaderGate.Status;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaderGateTest {
    private final LeaderGate gate = new LeaderGate();
    private final FakePeer peer = new FakePeer();

    @BeforeEach
    void lead() {
        gate.ordered(Optional.of(2L));
        gate.grant(2);
        assertThat(gate.status(peer)).isEqualTo(Status.ACTING);
    }

    @Test
    void itClosesAtOnceAndOpensInOrder() {
        gate.ordered(Optional.empty());
        assertThat(gate.status(peer)).isEqualTo(Status.NOT_LEADER);
        gate.ordered(Optional.of(4L));
        assertThat(gate.epoch()).as("neither the old epoch nor the new one").isEmpty();
        gate.revoke();
        gate.grant(4);
        assertThat(gate.epoch()).contains(4L);
    }

    @Test
    void aGrantThatWasOvertakenOpensNothing() {
        gate.ordered(Optional.of(4L));
        gate.ordered(Optional.empty());
        gate.grant(4);
        assertThat(gate.status(peer)).isEqualTo(Status.NOT_LEADER);
    }

    @Test
    void aStoppedPeerClosesItWithoutAnOrder() {
        gate.revoke();
        assertThat(gate.status(peer)).isEqualTo(Status.NOT_LEADER);
    }

    @Test
    void withoutALeaseOnlyAdmittedCommandsGoOn() {
        peer.lease = false;
        assertThat(gate.status(peer)).isEqualTo(Status.LAPSED);
        assertThat(gate.epoch()).contains(2L);
    }

    @Test
    void aLeaseThatIsWonBackDuringTheCheckDoesNotReviveTheEpoch() {
        peer.beforeLease = () -> peer.epoch = 4;
        assertThat(gate.status(peer)).isEqualTo(Status.LAPSED);
    }

    @Test
    void loadingHoldsRequestsButNotTheLeadership() {
        peer.loading = true;
        assertThat(gate.status(peer)).isEqualTo(Status.LOADING);
        assertThat(LeaderGate.holdsLease(2, peer)).isTrue();
    }

    private static final class FakePeer implements LeaderGate.Facts {
        boolean lease = true;
        long epoch = 2;
        boolean loading;
        Runnable beforeLease = () -> {};

        @Override
        public boolean hasLease() {
            beforeLease.run();
            return lease;
        }

        @Override
        public long appliedEpoch() {
            return epoch;
        }

        @Override
        public boolean isLoading() {
            return loading;
        }
    }
}
