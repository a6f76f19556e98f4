package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SweepTimerTest {
    private final BlockingQueue<Thread> turns = new LinkedBlockingQueue<>();

    private SweepTimer timer(Duration longestAbsence) {
        return new SweepTimer("lr", Duration.ofMillis(1), longestAbsence, () -> {
            turns.add(Thread.currentThread());
            throw new UnreachableException("No agent answers.", null);
        });
    }

    @Test
    void goesOnDuringASlowLoopBodyAndAfterFailures() throws InterruptedException {
        SweepTimer timer = timer(Duration.ofHours(1));
        timer.enter();
        timer.leave();
        Thread thread = turns.take();
        turns.clear();
        assertThat(turns.take()).isSameAs(turns.take()).isSameAs(thread);
        timer.stop();
        thread.join();
    }

    @Test
    void endsIfTheReaderStaysAwayAndStartsAgainIfItReturns() throws InterruptedException {
        SweepTimer timer = timer(Duration.ofMillis(5));
        timer.enter();
        Thread first = turns.take();
        timer.leave();
        first.join();

        turns.clear();
        timer.enter();
        assertThat(turns.take()).isNotSameAs(first);
        timer.stop();
    }
}
