package io.ringrift.agent.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class LapsedLeaseQueueTest {
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private boolean lapsed = true;
    private Duration now = Duration.ZERO;
    private final LapsedLeaseQueue lease =
            new LapsedLeaseQueue(() -> lapsed, () -> now, (after, step) -> timers.add(step));

    @Test
    void aNodeThatDoesNotLeadHoldsNothing() {
        lapsed = false;
        assertThat(lease.over().succeeded()).isTrue();
        assertThat(timers).isEmpty();
    }

    @Test
    void allWhoWaitGoOnWhenTheLeaseIsBack() {
        var first = lease.over();
        var second = lease.over();
        timers.remove().run();
        assertThat(first.isComplete()).isFalse();
        assertThat(timers).hasSize(1);

        lapsed = false;
        timers.remove().run();
        assertThat(first.succeeded()).isTrue();
        assertThat(second.succeeded()).isTrue();
    }

    @Test
    void aLaterRequestGetsItsOwnTime() {
        var beforePause = lease.over();
        now = LapsedLeaseQueue.LONGEST;
        var afterPause = lease.over();

        timers.remove().run();

        assertThat(beforePause.succeeded()).isTrue();
        assertThat(afterPause.isComplete()).isFalse();
    }

    @Test
    void theRestWaitOnIfTheLeaseLapsesAgain() {
        lease.over().onSuccess(answered -> lapsed = true);
        var second = lease.over();

        lapsed = false;
        timers.remove().run();
        assertThat(second.isComplete()).isFalse();

        lapsed = false;
        timers.remove().run();
        assertThat(second.succeeded()).isTrue();
    }

    @Test
    void aLeaderThatIsCutOffAnswersInTimeAndHoldsTheNextAttemptAnew() {
        var held = lease.over();
        now = LapsedLeaseQueue.LONGEST;
        timers.remove().run();
        assertThat(held.succeeded()).isTrue();
        assertThat(lease.over().isComplete()).isFalse();
    }
}
