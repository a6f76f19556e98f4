package io.ringrift.agent.raft.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SuccessorPriorityTest {
    private static final long BEGIN = Long.MAX_VALUE - 5;

    private final SuccessorPriority priority = new SuccessorPriority();

    @Test
    void othersWaitForASecondAtMost() {
        assertThat(priority.excludes("c", BEGIN)).isFalse();

        priority.begin("b", 4, BEGIN);

        assertThat(priority.excludes("b", after(900))).isFalse();
        assertThat(priority.excludes("c", after(900))).isTrue();
        assertThat(priority.left("b", after(900))).hasMillis(100);
        assertThat(priority.left("c", after(900))).isZero();
        assertThat(priority.excludes("c", after(1_000))).isFalse();
        assertThat(priority.left("b", after(1_000))).isZero();
    }

    @Test
    void theNextLeaderEndsItButTheOldOnesLastHeartbeatsDoNot() {
        priority.begin("b", 4, BEGIN);

        priority.leaderHeard(4);
        assertThat(priority.excludes("c", after(10))).isTrue();

        priority.leaderHeard(5);
        assertThat(priority.excludes("c", after(10))).isFalse();
    }

    private static long after(int millis) {
        return BEGIN + Duration.ofMillis(millis).toNanos();
    }
}
