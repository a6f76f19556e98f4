package io.ringrift.agent.gateway.waits;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Command;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LockQueueTest {
    private final LockQueue<String> queue = new LockQueue<>(100);
    private Duration now = Duration.ofMinutes(1);

    private static Command.AcquireLock by(String owner) {
        return new Command.AcquireLock("l", owner, 1_000);
    }

    private void waits(String... owners) {
        Stream.of(owners).forEach(owner -> {
            queue.add(by(owner), owner, now);
            queue.waitsUntil(by(owner), now.plusSeconds(20));
        });
    }

    private List<String> callForFreeLock() {
        return queue.call(lock -> true, who -> false, now);
    }

    @Test
    void aHolderThatAsksAgainGoesToTheBack() {
        waits("a", "b");
        assertThat(queue.call(lock -> false, who -> false, now)).isEmpty();
        assertThat(callForFreeLock()).as("no entry has changed the lock").isEmpty();
        queue.changed("l");
        assertThat(callForFreeLock()).containsExactly("a");
        assertThat(callForFreeLock()).as("while the first one asks").isEmpty();
        assertThat(queue.isTurnOf(by("b"), now)).isFalse();

        queue.granted(by("a"));
        assertThat(queue.isTurnOf(by("a"), now)).isFalse();
        waits("a");
        assertThat(callForFreeLock()).containsExactly("b");
        assertThat(queue.size()).isEqualTo(1);
    }

    @Test
    void aPlaceLastsFromOneLongPollToTheNextAndThenIsForgotten() {
        waits("a", "b");
        now = now.plusSeconds(1);
        queue.remove("a"::equals, now);
        assertThat(callForFreeLock()).isEmpty();
        waits("a");
        assertThat(callForFreeLock()).containsExactly("a");

        queue.remove(all -> true, now);
        queue.remove(all -> true, now.plus(LockQueue.REMEMBERED));
        assertThat(queue.isEmpty()).isTrue();
    }

    @Test
    void oneWhoIsCalledAndDoesNotAskLosesTheTurn() {
        waits("a", "b");
        callForFreeLock();
        now = now.plus(LockQueue.TO_ASK.dividedBy(2));
        assertThat(callForFreeLock()).isEmpty();
        now = now.plus(LockQueue.TO_ASK.dividedBy(2));
        assertThat(callForFreeLock()).containsExactly("b");
    }

    @Test
    void waitsThatKeepEndingDoNotKeepTheLockFree() {
        waits("a", "b", "c");
        now = now.plusSeconds(1);
        queue.remove("a"::equals, now);
        assertThat(callForFreeLock()).isEmpty();
        now = now.plus(LockQueue.TO_RETURN);
        queue.remove("b"::equals, now);
        assertThat(callForFreeLock()).containsExactly("c");
    }

    @Test
    void aShortWaitThatHasEndedDelaysNobodyAndKeepsItsPlace() {
        waits("a", "b", "c");
        now = now.plusMillis(900);
        queue.remove("a"::equals, now);
        assertThat(callForFreeLock()).containsExactly("b");

        queue.granted(by("b"));
        waits("a");
        assertThat(callForFreeLock()).containsExactly("a");
    }

    @Test
    void aTurnEndsSoonAfterTheWaitOfTheOneWhoWasCalled() {
        waits("a", "b");
        queue.waitsUntil(by("a"), now.plusMillis(1));
        assertThat(callForFreeLock()).containsExactly("a");
        now = now.plusMillis(1).plus(LockQueue.AFTER_WAIT);
        assertThat(callForFreeLock()).containsExactly("b");
    }

    @Test
    void aLongWaitThatIsOverKeepsItsPlaceButNotTheLock() {
        waits("a", "b", "c");
        now = now.plusSeconds(20);
        queue.remove("a"::equals, now);
        assertThat(callForFreeLock()).isEmpty();
        now = now.plus(LockQueue.AFTER_WAIT);
        assertThat(callForFreeLock()).containsExactly("b");

        queue.granted(by("b"));
        waits("a");
        assertThat(callForFreeLock()).containsExactly("a");
    }
}
