package io.ringrift.operator.status.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.ReplicatedStateStatus;
import org.junit.jupiter.api.Test;

/** Which changes of a cluster are worth a write. */
class FormerClusterTest {
    private static final String NOON = "2026-01-01T12:00:00Z";
    private static final ReplicatedStateStatus HELD = new ReplicatedStateStatus("1-0000000a", 64L, NOON, 0, null);
    private static final FormerCluster NOTED = new FormerCluster("uid", NOON, 24L, HELD);

    @Test
    void whatGrowsAllTheTimeIsNotNoted() {
        assertThat(new FormerCluster("uid", "2026-01-01T13:00:00Z", 999_999L, HELD.withEntries(1_000_000L)))
                .matches(NOTED::leavesTheSameAs);
    }

    @Test
    void anotherGroupAnotherResourceAndEpochsOfTheNextGenerationAre() {
        assertThat(new FormerCluster("uid", NOON, 24L, HELD.withGroup("1-0000000b")))
                .matches(now -> !now.leavesTheSameAs(NOTED));
        assertThat(new FormerCluster("uid", NOON, 24L, null)).matches(now -> !now.leavesTheSameAs(NOTED));
        assertThat(new FormerCluster("other", NOON, 24L, HELD)).matches(now -> !now.leavesTheSameAs(NOTED));
        assertThat(new FormerCluster("uid", NOON, 1_000_001L, HELD)).matches(now -> !now.leavesTheSameAs(NOTED));
    }
}
