package io.ringrift.operator.status.memory;

import static io.ringrift.operator.observation.Reports.healthy;
import static io.ringrift.operator.observation.Reports.three;
import static io.ringrift.operator.observation.Reports.withRaft;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.LogPosition;
import io.ringrift.operator.api.ReplicatedStateStatus;
import io.ringrift.operator.api.ReplicatedStateStatus.LostState;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.AgentReport.RaftPeer;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.Reports;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StateMemoryTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final Instant LATER = NOW.plusSeconds(60);
    private static final String GROUP = "1-0000000a";
    private static final String NEXT = "1-0000000b";
    private static final ClusterObservation NOBODY = three();
    private static final ReplicatedStateStatus HELD = new ReplicatedStateStatus(GROUP, 64L, NOW.toString(), 0, null);
    private static final LostState LOST = new LostState(GROUP, LATER.toString());

    @Test
    void aGroupIsRememberedOnceItHoldsSomething() {
        assertThat(next(null, NOBODY)).isNull();
        assertThat(next(null, leads(GROUP, false, 64))).isNull();
        assertThat(next(null, leads(GROUP, true, 64))).isEqualTo(HELD.withHeldSince(LATER.toString()));
        assertThat(next(HELD, NOBODY)).as("while nobody answers").isEqualTo(HELD);
        assertThat(next(HELD, leads(GROUP, false, 64)))
                .as("versions and tokens go on where everything was deleted")
                .isEqualTo(HELD);
        assertThat(next(HELD, leads(GROUP, true, 128))).isEqualTo(HELD.withEntries(128L));
    }

    @Test
    void aLossIsNotedWhereAgentsWaitForThatAndWhereTheyDidNot() {
        ReplicatedStateStatus lost = new ReplicatedStateStatus(null, null, null, 0, LOST);
        assertThat(next(HELD, waits(GROUP))).isEqualTo(lost);
        assertThat(next(HELD, leads(NEXT, false, 2))).isEqualTo(lost);
        assertThat(next(HELD, leads(NEXT, true, 128)))
                .isEqualTo(new ReplicatedStateStatus(NEXT, 128L, LATER.toString(), 0, LOST));
        assertThat(next(HELD, waits(NEXT))).as("another group's").isEqualTo(HELD);
        assertThat(next(null, waits(GROUP))).as("nothing was held").isNull();
        assertThat(next(lost, waits(GROUP))).as("it is known already").isEqualTo(lost);
    }

    @Test
    void agentsThatNameNoGroupAreKnownByTheLengthOfTheirLog() {
        ReplicatedStateStatus held = HELD.withGroup(null);
        assertThat(next(null, leads(null, true, 64))).isEqualTo(held.withHeldSince(LATER.toString()));
        assertThat(next(held, leads(null, false, 2)))
                .isEqualTo(new ReplicatedStateStatus(null, null, null, 0, new LostState(null, LATER.toString())));
        assertThat(next(held, leads(GROUP, true, 64))).as("a newer agent leads").isEqualTo(HELD);
        assertThat(next(HELD, leads(null, true, 128))).as("an older one does").isEqualTo(HELD.withEntries(128L));
        assertThat(next(held, leads(GROUP, true, 2)).lost()).isNotNull();
    }

    @Test
    void whoRaisesTheRecoveryGenerationKnowsOfTheLoss() {
        ReplicatedStateStatus lost = HELD.withLost(LOST);
        assertThat(StateMemory.next(lost, 1, Optional.empty(), Optional.empty(), leads(GROUP, true, 64), LATER))
                .as("the group of before is there still")
                .isEqualTo(ReplicatedStateStatus.empty(1));
        assertThat(StateMemory.next(lost, 1, Optional.empty(), Optional.empty(), leads("2-0000000c", true, 4), LATER))
                .isEqualTo(new ReplicatedStateStatus("2-0000000c", 4L, LATER.toString(), 1, null));
    }

    @Test
    void aLossIsShownUntilItIsAcknowledged() {
        ReplicatedStateStatus empty = new ReplicatedStateStatus(null, null, null, 0, LOST);
        Instant nextYear = NOW.plus(Duration.ofDays(365));
        assertThat(StateMemory.next(empty, 0, Optional.of(LOST.since()), Optional.empty(), NOBODY, LATER))
                .isEqualTo(ReplicatedStateStatus.empty(0));
        assertThat(StateMemory.next(empty, 0, Optional.of(NOW.toString()), Optional.empty(), NOBODY, LATER))
                .as("an earlier loss was acknowledged")
                .isEqualTo(empty);
        for (var lost : List.of(empty, HELD.withLost(LOST), HELD.withLost(new LostState(null, LOST.since(), true)))) {
            assertThat(StateMemory.next(lost, 0, Optional.empty(), Optional.empty(), NOBODY, nextYear))
                    .isEqualTo(lost);
        }
    }

    @Test
    void aGroupOfWhichOnlyAnEventHasToldIsMissedToo() {
        Optional<String> written = Optional.of(GROUP);

        assertThat(StateMemory.next(null, 0, Optional.empty(), written, NOBODY, LATER)
                        .group())
                .isEqualTo(GROUP);
        assertThat(StateMemory.next(null, 0, Optional.empty(), written, leads("1-0000000c", false, 1), LATER)
                        .lost()
                        .group())
                .isEqualTo(GROUP);
        assertThat(StateMemory.next(null, 1, Optional.empty(), written, NOBODY, LATER))
                .as("after a recovery")
                .isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "10, 5, 99, true", // a later leader lacks one entry
        "10, 3, 500, true", // it has written more since, but in an earlier term
        "10, 4, 100, false",
        "8, 4, 90, false", // a late answer of the same leader
        "6, 3, 50, false" // an answer of an earlier leader
    })
    void onlyALaterLeaderWithLessShowsThatTheStateWentBack(long epoch, long term, long index, boolean wentBack) {
        var known = HELD.withPosition(new LogPosition(GROUP, 8, 4, 100));
        var latest = Optional.of(new LogPosition(GROUP, epoch, term, index));
        assertThat(StateMemory.withPosition(known, latest, NOBODY, LATER).lost())
                .isEqualTo(wentBack ? new LostState(null, LATER.toString(), true) : null);
    }

    @Test
    void theEndOfABusyLogIsRecordedOnceItsLeaderIsGone() {
        var known = HELD.withPosition(new LogPosition(GROUP, 8, 4, 100));
        var latest = new LogPosition(GROUP, 8, 4, 120);
        assertThat(StateMemory.withPosition(known, Optional.of(latest), leads(GROUP, true, 64), LATER))
                .isEqualTo(known);
        assertThat(StateMemory.withPosition(known, Optional.of(latest), NOBODY, LATER))
                .isEqualTo(HELD.withPosition(latest));
    }

    @Test
    void aResourceThatIsCreatedAnewMissesOnlyAGroupThatItHasSeenItself() {
        ReplicatedStateStatus inherited = HELD.withInherited(true);
        assertThat(inherited.requiredGroup()).isEmpty();
        assertThat(next(inherited, waits(GROUP))).isEqualTo(ReplicatedStateStatus.empty(0));
        assertThat(next(inherited, leads(NEXT, false, 2))).isEqualTo(ReplicatedStateStatus.empty(0));
        assertThat(next(inherited, leads(GROUP, true, 64))).isEqualTo(HELD);
    }

    private static ReplicatedStateStatus next(ReplicatedStateStatus before, ClusterObservation seen) {
        return StateMemory.next(before, 0, Optional.empty(), Optional.empty(), seen, LATER);
    }

    private static ClusterObservation leads(String group, boolean holds, long entries) {
        AgentReport leader = withRaft(healthy("demo-0", 1, "demo-0", 4), peer(group, holds, entries, null))
                .withSource(Optional.of("raft"));
        AgentReport behind = withRaft(healthy("demo-1", 1, "demo-0", 4), peer("1-0000000f", false, 1, null))
                .withSource(Optional.of("raft"));
        return three(leader, behind);
    }

    private static ClusterObservation waits(String group) {
        return three(withRaft(healthy("demo-0", 1, null, 4), peer(null, false, 0, group)));
    }

    private static RaftPeer peer(String group, boolean holds, long entries, String lost) {
        return Reports.peer(null, 1)
                .with()
                .available(lost == null)
                .group(Optional.ofNullable(group))
                .holdsState(holds)
                .entries(entries)
                .lostState(Optional.ofNullable(lost))
                .build();
    }
}
