package io.ringrift.agent.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.forward.LongPollResult;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.StateRequest;
import io.ringrift.agent.state.model.WorkItem;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WaitersTest {
    private final Vertx vertx = Vertx.vertx();
    private final Context loop = vertx.getOrCreateContext();
    private final InstantLog log = new InstantLog();
    private final Waiters waiters = new Waiters(vertx, log, () -> Duration.ofNanos(System.nanoTime()), () -> false);

    @AfterEach
    void end() {
        vertx.close().await();
    }

    @Test
    void aWaitForAResultIsAnsweredInTheTurnAfterTheEntry() throws Exception {
        add("a", 1);
        Future<LongPollResult> told = waitFor(new Command.GetWork("a"), 1).getFirst();

        // The wake-up is queued on the event loop ahead of this question, so no timer can have helped.
        apply(new Command.CancelWork("a"));
        assertThat(onLoop(told::isComplete)).isTrue();
        assertThat(answer(told.result()))
                .isInstanceOfSatisfying(
                        Answer.Work.class,
                        work -> assertThat(work.item().status()).isEqualTo(WorkItem.Status.CANCELLED));
    }

    @Test
    void aWaitForAKeyGetsTheChangeWithoutAskingAgain() throws Exception {
        apply(new Command.PutKey("k", new byte[] {'1'}, OptionalLong.empty()));
        Command.WatchKeys watch = new Command.WatchKeys("k", true, Optional.empty(), 10);
        Answer.Changes start = (Answer.Changes) log.readLocal(state -> state.read(watch, OptionalLong.empty()));
        Future<LongPollResult> told = waitFor(watch.from(start.cursor()), 1).getFirst();

        apply(new Command.PutKey("k", new byte[] {'2'}, OptionalLong.empty()));
        assertThat(onLoop(told::isComplete)).isTrue();
        assertThat(((Answer.Changes) answer(told.result())).changes()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"30000, 91", "200000, 100"})
    void manyLargeAnswersAreNotAllSentAtOnce(int bytes, int toldToAsk) throws Exception {
        add("a", bytes);
        List<Future<LongPollResult>> told = waitFor(new Command.GetWork("a"), 100);
        apply(new Command.CancelWork("a"));
        Future.all(told).await(30, TimeUnit.SECONDS);
        assertThat(told.stream().filter(one -> one.result() instanceof LongPollResult.Ask))
                .hasSize(toldToAsk);
    }

    @Test
    void anExpiringLockWakesItsWaiterWithOneEntry() throws Exception {
        apply(new Command.AcquireLock("l", "holder", 300));
        Future<LongPollResult> told =
                waitFor(new Command.AcquireLock("l", "next", 300), 1).getFirst();
        assertThat(told.await(30, TimeUnit.SECONDS)).isInstanceOf(LongPollResult.Ask.class);
        assertThat(log.readLocal(ReplicatedState::entries)).isLessThanOrEqualTo(2);
    }

    @Test
    void shortWaitsForALockEndOnTime() throws Exception {
        apply(new Command.AcquireLock("l", "holder", 600_000));
        AtomicReference<Duration> now = new AtomicReference<>(Duration.ZERO);
        Waiters onGivenClock = new Waiters(vertx, log, now::get, () -> false);
        StateRequest acquire = StateRequest.of(new Command.AcquireLock("l", "next", 300));
        List<Waiters.Wanted> waits = List.of(
                new Waiters.Wanted(acquire, Duration.ofMillis(20)), new Waiters.Wanted(acquire, Duration.ofMillis(50)));
        List<Future<LongPollResult>> told =
                onLoop(() -> onGivenClock.await(waits, Promise.<Void>promise().future()));

        for (int i = 0; i < waits.size(); i++) {
            assertThat(onLoop(told.get(i)::isComplete)).isFalse();
            now.set(waits.get(i).until());
            assertThat(told.get(i).await(30, TimeUnit.SECONDS)).isInstanceOf(LongPollResult.Answered.class);
        }
    }

    @Test
    void oneWhoIsToldToAskOnArrivalKeepsTheTurn() throws Exception {
        apply(new Command.AcquireLock("l", "holder", 600_000));
        Waiters onStoppedClock = new Waiters(vertx, log, () -> Duration.ZERO, () -> false);
        Command.AcquireLock first = new Command.AcquireLock("l", "first", 300);
        List<Waiters.Wanted> message = Stream.of(first, new Command.AcquireLock("l", "second", 300))
                .map(acquire -> new Waiters.Wanted(StateRequest.of(acquire), Duration.ofMillis(100)))
                .toList();
        Promise<Void> replaced = Promise.promise();
        Future<LongPollResult> earlier =
                onLoop(() -> onStoppedClock.await(message, replaced.future())).getFirst();

        // A follower repeats its requests just as the lock is released.
        List<Future<LongPollResult>> told = onLoop(() -> {
            apply(new Command.ReleaseLock("l", "holder", 1));
            replaced.complete();
            return onStoppedClock.await(message, Promise.<Void>promise().future());
        });
        earlier.await(30, TimeUnit.SECONDS);

        assertThat(told.getFirst().result()).isInstanceOf(LongPollResult.Ask.class);
        assertThat(onLoop(() -> onStoppedClock.wouldOvertake(first, false))).isFalse();
        assertThat(onLoop(told.getLast()::isComplete)).isFalse();
    }

    private void add(String id, int bytes) {
        apply(new Command.AddWork(List.of(new Command.NewWork(Optional.of(id), "t", new byte[bytes], 50, 3, 60_000))));
    }

    private void apply(Command command) {
        log.submit(List.of(StateRequest.of(command).encode()));
    }

    private List<Future<LongPollResult>> waitFor(Command command, int count) throws Exception {
        Waiters.Wanted wanted = new Waiters.Wanted(
                StateRequest.of(command), Duration.ofNanos(System.nanoTime()).plusMinutes(1));
        return onLoop(() -> waiters.await(
                Collections.nCopies(count, wanted), Promise.<Void>promise().future()));
    }

    private <T> T onLoop(Supplier<T> task) throws Exception {
        Promise<T> result = Promise.promise();
        loop.runOnContext(turn -> result.complete(task.get()));
        return result.future().await(30, TimeUnit.SECONDS);
    }

    private static Answer answer(LongPollResult result) throws Exception {
        return Answer.decode(((LongPollResult.Answered) result).answer());
    }
}
