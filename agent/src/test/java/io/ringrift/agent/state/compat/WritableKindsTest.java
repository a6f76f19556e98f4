package io.ringrift.agent.state.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.EntryKinds;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** The gate for the first kind of entry that the last release does not read. */
class WritableKindsTest {
    private static final int LAST = EntryKinds.READ_BY_ALL;
    private static final int NEXT = LAST + 1;
    private static final int NONE_REMOVED = Integer.MAX_VALUE;
    private static final OptionalInt UPGRADED = OptionalInt.of(NEXT);
    private static final OptionalInt NOT_UPGRADED = OptionalInt.of(LAST);
    private static final OptionalInt ABSENT = OptionalInt.empty();

    @Test
    void whatTheLastReleaseReadsNeedsNoWordOfAnAbsentVoter() {
        assertThat(newest(EntryKinds.FIRST, NONE_REMOVED, UPGRADED, UPGRADED, ABSENT))
                .isEqualTo(LAST);
    }

    @Test
    void aNewKindNeedsEveryVoterUpgraded() {
        assertThat(newest(EntryKinds.USUAL, NONE_REMOVED, UPGRADED, UPGRADED, NOT_UPGRADED))
                .isEqualTo(LAST);
        assertThat(newest(EntryKinds.USUAL, NONE_REMOVED, UPGRADED, UPGRADED, UPGRADED))
                .isEqualTo(NEXT);
    }

    @Test
    void aLeaderWritesNoKindThatOnlyItsFollowersRead() {
        assertThat(newest(EntryKinds.USUAL, NONE_REMOVED, NOT_UPGRADED, UPGRADED, UPGRADED))
                .isEqualTo(LAST);
    }

    @Test
    void aVoterThatWasJustRemovedStillCounts() {
        assertThat(newest(EntryKinds.USUAL, LAST, UPGRADED, UPGRADED)).isEqualTo(LAST);
    }

    @Test
    void afterItsFirstEntryANewKindIsHeldBackOnlyByAConnectedVoter() {
        assertThat(newest(NEXT, LAST, UPGRADED, UPGRADED, ABSENT)).isEqualTo(NEXT);
        assertThat(newest(NEXT, NONE_REMOVED, UPGRADED, UPGRADED, NOT_UPGRADED)).isEqualTo(LAST);
    }

    private static int newest(int applied, int removed, OptionalInt... voters) {
        return new WritableKinds(applied, List.of(voters), removed).newest();
    }
}
