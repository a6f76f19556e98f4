package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ringrift.client.StubAgent.Answer;
import io.ringrift.client.StubAgent.Asked;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockTest {
    private static final long PATIENCE_SECONDS = 30;

    private static RingRift client(StubAgent agent) {
        return new RingRift.Builder(Map.of())
                .url(agent.url())
                .token("secret")
                .nodeId("n-0")
                .build();
    }

    private static Answer heldBy(String owner) {
        return Answer.ok(
                "{\"name\": \"shard\", \"owner\": \"%s\", \"token\": 7, \"expires_in_seconds\": 1}".formatted(owner));
    }

    /** The lock lasts for 300 s. A grant that took over 30 s is confirmed by a renewal, which takes 2 s. */
    @ParameterizedTest
    @CsvSource({
        // granted after, now, until the renewal, lost
        "0,  0,   100, false",
        "0,  99,  1,   false",
        "0,  269, 0,   false",
        "0,  270, 0,   true",
        "30, 30,  70,  false",
        "30, 270, 0,   true",
        "31, 33,  98,  false",
        "31, 300, 0,   false",
        "31, 301, 0,   true"
    })
    void itIsRenewedAfterAThirdAndLostATenthBeforeItCanExpire(long grant, long now, long renewal, boolean lost)
            throws IOException {
        AtomicLong seconds = new AtomicLong();
        try (StubAgent agent = new StubAgent(question -> {
            seconds.addAndGet(question.target().endsWith("/acquire") ? grant : 2);
            return heldBy("n-0");
        })) {
            Settings settings = Settings.of(Map.of(Settings.URL, agent.url(), Settings.NODE_ID, "n-0"));
            Api api = new Api(new Transport(settings, Optional.empty()), Optional.empty(), Patience.FOREVER);
            // No time passes for the thread that renews, as if it were stalled.
            Thread holder = Thread.currentThread();
            LongSupplier clock =
                    () -> holder.equals(Thread.currentThread()) ? TimeUnit.SECONDS.toNanos(seconds.get()) : 0;
            Lock lock = Lock.acquire(api, "shard", Duration.ofMinutes(5), Optional.empty(), clock)
                    .orElseThrow();
            seconds.set(now);

            assertThat(lock.untilRenewal()).hasSeconds(renewal);
            assertThat(lock.isLost()).isEqualTo(lost);
            assertThat(catchThrowable(lock::close) instanceof LockLostException).isEqualTo(lost);
        }
    }

    @Test
    void everyRequestOfALockHasTheClientsEpoch() throws IOException {
        try (StubAgent agent = new StubAgent(question -> heldBy("n-0"))) {
            RingRift fenced = client(agent).withEpoch(5);
            fenced.lock("shard").close();
            fenced.tryLock("shard", Duration.ofSeconds(30), Duration.ZERO)
                    .orElseThrow()
                    .close();

            assertThat(agent.asked()).extracting(Asked::epoch).containsOnly(Optional.of("5"));
        }
    }

    @Test
    void itsHolderIsToldIfItCannotBeRenewed() throws Exception {
        // A slow grant is confirmed by a renewal, so the outage must begin after the lock is returned.
        AtomicReference<Answer> answer = new AtomicReference<>(heldBy("n-0"));
        try (StubAgent agent = new StubAgent(question -> answer.get())) {
            CountDownLatch told = new CountDownLatch(1);
            long began = System.nanoTime();
            Lock lock = client(agent).lock("shard", Duration.ofSeconds(1));
            answer.set(Answer.refused(503, "NO_QUORUM"));
            lock.onLost(told::countDown);

            assertThat(told.await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofMillis(850));
            assertThat(lock.isLost()).isTrue();
            assertThatExceptionOfType(LockLostException.class)
                    .isThrownBy(lock::close)
                    .withMessageContaining("token 7");
            assertThat(agent.asked()).noneMatch(asked -> asked.target().endsWith("/release"));
        }
    }

    @Test
    void aLossInterruptsTheHolderUntilItClosesTheLock() throws IOException {
        AtomicReference<Answer> answer = new AtomicReference<>(heldBy("n-0"));
        try (StubAgent agent = new StubAgent(question -> answer.get())) {
            Lock lock = client(agent).lock("shard", Duration.ofSeconds(1));
            answer.set(Answer.refused(409, "NOT_OWNER"));

            Thread holder = Thread.currentThread();
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
            while (!holder.isInterrupted() && end - System.nanoTime() > 0) {
                LockSupport.parkNanos(end - System.nanoTime());
            }

            assertThat(holder.isInterrupted()).isTrue();
            assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::close);
            assertThat(Thread.interrupted()).isFalse();
        }
    }

    @Test
    void aHolderThatHandlesTheLossIsNotInterrupted() throws InterruptedException {
        LockHolder withAction = new LockHolder();
        withAction.spare();
        withAction.stop();
        assertThat(Thread.interrupted()).isFalse();

        LockHolder checking = new LockHolder();
        checking.checked(false);
        Thread keeper = new Thread(() -> assertThatCode(checking::stop).doesNotThrowAnyException());
        keeper.start();
        checking.checked(true);
        keeper.join();
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void aLossThatOnlyTheReleaseRevealsIsReported() throws IOException {
        try (StubAgent agent = new StubAgent(question ->
                question.target().endsWith("/release") ? Answer.refused(409, "NOT_OWNER") : heldBy("n-0"))) {
            Lock lock = client(agent).lock("shard");

            assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::close);
            assertThat(lock.isLost()).isTrue();
        }
    }

    @Test
    void anOutageAfterASlowGrantDoesNotEndAnUnlimitedWait() throws Exception {
        AtomicInteger grants = new AtomicInteger();
        try (StubAgent agent = new StubAgent(question -> {
                    if (question.target().endsWith("/acquire") && grants.incrementAndGet() == 1) {
                        LockSupport.parkNanos(Duration.ofMillis(400).toNanos());
                    }
                    boolean outage = question.target().endsWith("/renew") && grants.get() == 1;
                    return outage ? Answer.refused(503, "NO_QUORUM") : heldBy("n-0");
                });
                Lock lock = client(agent).lock("shard", Duration.ofSeconds(3))) {
            assertThat(lock.token()).isEqualTo(7);
            assertThat(grants).hasValueGreaterThan(1);
        }
    }

    @Test
    void aThreadDoesNotWaitForItself() throws Exception {
        try (StubAgent agent = new StubAgent(question -> heldBy("n-0"))) {
            RingRift client = client(agent);
            try (Lock outer = client.lock("shard")) {
                assertThatExceptionOfType(IllegalStateException.class)
                        .isThrownBy(() -> client.lock(outer.name()))
                        .withMessageContaining("already held by this thread");
            }
            client.lock("shard").close();
        }
    }

    /** Whoever is interrupted while waiting goes without the answer, and may have the lock all the same. */
    @Test
    void whoeverIsInterruptedLeavesNoLockBehind() throws Exception {
        CountDownLatch waiting = new CountDownLatch(1);
        AtomicReference<String> owner = new AtomicReference<>();
        try (StubAgent agent = new StubAgent(question -> {
            // A read would come before the grant, and a second request for the lock comes behind it.
            if (waiting.getCount() == 0) {
                return question.method().equals("GET")
                        ? StubAgent.Answer.refused(404, "NOT_FOUND")
                        : heldBy(owner.get());
            }
            owner.set(question.body().path("owner").asText());
            waiting.countDown();
            return StubAgent.silence();
        })) {
            AtomicReference<Throwable> thrown = new AtomicReference<>();
            Thread waiter = new Thread(() -> client(agent).lock("shard"));
            waiter.setUncaughtExceptionHandler((thread, why) -> thrown.set(why));
            waiter.start();
            assertThat(waiting.await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
            waiter.interrupt();
            waiter.join(TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS));

            assertThat(thrown.get()).isInstanceOf(CancellationException.class);
            Asked last = agent.asked().get(agent.asked().size() - 1);
            assertThat(last.is("POST", "/locks/shard/release")).isTrue();
            assertThat(last.body().path("token").asInt()).isEqualTo(7);
        }
    }

    @ParameterizedTest
    @CsvSource({"PT0S, 0", "PT-1S, 0", "PT0.0001S, 1", "PT0.9S, 900", "PT2.5S, 2500", "P9999D, 20000"})
    void theAgentDoesTheWaiting(Duration wait, String millis) throws IOException {
        try (StubAgent agent = StubAgent.inTurn(heldBy("a"))) {
            client(agent).locks().acquire("shard", "a", Duration.ofSeconds(30), wait);

            assertThat(agent.asked())
                    .singleElement()
                    .returns(millis, asked -> asked.body().path("wait_ms").asText());
        }
    }

    @Test
    void aLongWaitAsksAgainAsTheSameOwner() throws IOException {
        try (StubAgent agent = StubAgent.inTurn(Answer.refused(409, "LOCKED"), heldBy("n-0"))) {
            client(agent)
                    .tryLock("shard", Duration.ofHours(1), Duration.ofHours(1))
                    .orElseThrow()
                    .close();

            assertThat(agent.asked().get(1)).isEqualTo(agent.asked().get(0));
        }
    }

    @Test
    void whatSomebodyElseHoldsIsNotWaitedForLongerThanAsked() throws IOException {
        try (StubAgent agent = StubAgent.inTurn(Answer.refused(409, "LOCKED"))) {
            assertThat(client(agent).tryLock("shard", Duration.ofSeconds(30), Duration.ZERO))
                    .isEmpty();
            assertThat(agent.asked()).hasSize(1);
        }
    }
}
