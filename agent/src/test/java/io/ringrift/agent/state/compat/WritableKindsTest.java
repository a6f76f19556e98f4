package io.ringrift.agent.state.compat;

import static io.ringrift.agent.state.model.EntryKinds.CORDONS;
import static io.ringrift.agent.state.model.EntryKinds.FIRST;
import static io.ringrift.agent.state.model.EntryKinds.NEWEST;
import static io.ringrift.agent.state.model.EntryKinds.ROOM;
import static io.ringrift.agent.state.model.EntryKinds.SWEEPS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.StateRequest;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class WritableKindsTest {
    private static final OptionalInt ABSENT = OptionalInt.empty();
    private static final OptionalInt CURRENT = OptionalInt.of(NEWEST);
    private static final OptionalInt OLDER = OptionalInt.of(CORDONS);
    private static final StateKinds IN_USE = new StateKinds(CORDONS, NEWEST, false, false);
    private static final StateKinds DOWNGRADED = new StateKinds(CORDONS, CORDONS, false, false);
    private static final byte[] UPGRADE =
            StateRequest.of(new QueueCommands.Upgrade()).encode();
    private static final byte[] DOWNGRADE =
            StateRequest.of(new QueueCommands.Downgrade()).encode();

    @Test
    void theOldestVoterSetsTheLimit() {
        assertThat(kinds(IN_USE, CURRENT).admits(UPGRADE)).isTrue();
        assertThat(kinds(IN_USE, OLDER).admits(UPGRADE)).isFalse();
    }

    @Test
    void anAbsentVoterReadsWhatIsAppliedOrWhatItReadBeforeTheStop() {
        assertThat(kinds(IN_USE, ABSENT).newest()).isEqualTo(CORDONS);
        assertThat(kinds(IN_USE, ABSENT).newestAfterStop(NEWEST)).isEqualTo(NEWEST);
        assertThat(kinds(DOWNGRADED, ABSENT).newestAfterStop(NEWEST)).isEqualTo(CORDONS);
    }

    @Test
    void aRemovedVoterHoldsBackOnlyWhatIsNotAppliedYet() {
        assertThat(new WritableKinds(IN_USE, List.of(CURRENT), FIRST).newest()).isEqualTo(CORDONS);
    }

    @Test
    void aClosedPeerKeepsTheAppliedKind() {
        assertThat(WritableKinds.ofClosedPeer(IN_USE).newest()).isEqualTo(CORDONS);
    }

    @Test
    void onlyADowngradePassesTheLimitOfADowngradeAndOnlyIfAllArePresent() {
        assertThat(kinds(DOWNGRADED, CURRENT).admits(UPGRADE)).isFalse();
        assertThat(kinds(DOWNGRADED, CURRENT).admits(DOWNGRADE)).isTrue();
        assertThat(kinds(DOWNGRADED, ABSENT).admits(DOWNGRADE)).isFalse();

        // A leader that had forgotten the downgrade has written a newer kind since.
        StateKinds undone = new StateKinds(NEWEST, SWEEPS, false, false);
        byte[] again = StateRequest.of(new Command.DowngradeTo(SWEEPS)).encode();
        assertThat(kinds(undone, ABSENT).admits(again)).isFalse();
    }

    @Test
    void onlyAnOlderVoterMakesARepeatedDowngradeNeedless() {
        assertThat(kinds(DOWNGRADED, OLDER).staysBelow(SWEEPS, CORDONS)).isTrue();
        assertThat(kinds(DOWNGRADED, ABSENT).staysBelow(SWEEPS, CORDONS)).isFalse();
        assertThat(kinds(IN_USE, ABSENT).staysBelow(SWEEPS, CORDONS))
                .as("the first one")
                .isTrue();
    }

    @Test
    void aHigherKindIsPreferredOnlyIfItHelpsAndAllReadIt() {
        StateKinds full = new StateKinds(FIRST, NEWEST, true, true);
        assertThat(kinds(IN_USE, CURRENT).preferred()).isEqualTo(FIRST);
        assertThat(kinds(full, CURRENT).preferred()).isEqualTo(SWEEPS);
        assertThat(kinds(full, OLDER).preferred()).isEqualTo(ROOM);
        assertThat(kinds(full, ABSENT).preferred()).isEqualTo(FIRST);
    }

    private static WritableKinds kinds(StateKinds state, OptionalInt third) {
        return new WritableKinds(state, List.of(CURRENT, third), NEWEST);
    }
}
