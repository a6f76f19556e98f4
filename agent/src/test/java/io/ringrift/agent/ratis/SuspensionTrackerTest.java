package io.ringrift.agent.ratis;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SuspensionTrackerTest {
    private final SuspensionTracker tracker = new SuspensionTracker();

    private boolean wasSuspended(int gapSeconds, int atSeconds) {
        return tracker.wasSuspended(ofSeconds(gapSeconds), ofSeconds(atSeconds));
    }

    @Test
    void aFailoverIsNoSuspensionButAMinuteWithoutEntriesIs() {
        tracker.configured(false, ofSeconds(0));

        assertThat(wasSuspended(35, 10)).isFalse();
        assertThat(wasSuspended(60, 10)).isTrue();
    }

    @Test
    void aShortSuspensionCountsUntilAnEntryFollowsIt() {
        tracker.configured(true, ofSeconds(100));
        tracker.configured(false, ofSeconds(105));

        assertThat(wasSuspended(7, 107)).isTrue();
        assertThat(wasSuspended(7, 120)).isFalse();
    }
}
