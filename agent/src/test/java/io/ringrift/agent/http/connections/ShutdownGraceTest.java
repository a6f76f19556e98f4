package io.ringrift.agent.http.connections;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ShutdownGraceTest {
    private static final int LONG_AGO = -60_000;

    private final ShutdownGrace callers = new ShutdownGrace(Duration.ZERO);

    private boolean mayCome(boolean hasSuccessor, int lastCameMillis, int nowMillis) {
        return callers.mayCome(hasSuccessor, Duration.ofMillis(lastCameMillis), Duration.ofMillis(nowMillis));
    }

    @Test
    void anAgentEndsWhenNobodyNewHasComeForASecond() {
        assertThat(mayCome(true, LONG_AGO, 0)).isTrue();
        assertThat(mayCome(true, LONG_AGO, 900)).isTrue();
        assertThat(mayCome(true, 2_100, 3_000)).isTrue();
        assertThat(mayCome(true, 2_100, 3_100)).isFalse();
    }

    @Test
    void itWaitsForASuccessorToWhomTheLeadersServiceCanLead() {
        assertThat(mayCome(false, LONG_AGO, 3_000)).isTrue();
        assertThat(mayCome(true, LONG_AGO, 3_100)).isTrue();
        assertThat(mayCome(true, LONG_AGO, 4_000)).isTrue();
        assertThat(mayCome(true, LONG_AGO, 4_100)).isFalse();
    }

    @Test
    void itDoesNotWaitForThoseWhoComeForEver() {
        assertThat(mayCome(false, 4_890, 4_900)).isTrue();
        assertThat(mayCome(false, 4_990, 5_000)).isFalse();
    }
}
