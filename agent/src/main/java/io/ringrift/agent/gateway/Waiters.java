package io.ringrift.agent.gateway;

import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.StateLog;
import io.ringrift.agent.state.forward.LongPollResult;
import io.ringrift.agent.state.forward.StateLogException;
import io.ringrift.agent.state.kv.KeyWaiters;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.StateRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Who waits, at the leader, for work, a lock or keys. The state is looked at every few milliseconds while anybody waits, and whoever may be lucky
 * is told to ask: the answer comes from the log as ever, and waiting writes nothing there. Bounded. On one event loop only.
 */
final class Waiters {
    /** Four workers of each of 4,096 agents. */
    static final int MOST = 16_384;

    private static final Duration LOOK = Duration.ofMillis(10);

    /** While anybody waits for keys: a change should reach a client of another agent within 20 ms. */
    private static final Duration LOOK_FOR_KEYS = Duration.ofMillis(4);

    private static final Duration SWEEP = Duration.ofMillis(100);

    /** The more wait, the rarer each is looked at: a millisecond for so many. */
    private static final int SWEPT_A_MILLISECOND = 10;

    private final Vertx vertx;
    private final StateLog log;
    private final Supplier<Duration> clock;
    private final WaitQueue<Waiter> waitQueue = new WaitQueue<>();
    private final LockQueue<Waiter> lockQueue = new LockQueue<>(2 * MOST);
    private final KeyWaiters<Waiter> keyWaiters = new KeyWaiters<>();
    private Duration swept = Duration.ZERO;
    private long seen = -1;
    private boolean looking;
    private volatile int size;

    /** @param until when there is nothing to wait for any more */
    record Wanted(StateRequest request, Duration until) {}

    private record Waiter(Wanted wanted, Promise<LongPollResult> told, Future<Void> gone) {}

    Waiters(Vertx vertx, StateLog log, Supplier<Duration> clock) {
        this.vertx = vertx;
        this.log = log;
        this.clock = clock;
    }

    /**
     * {@link LongPollResult.Open} where this node does not lead, or leads no more.
     *
     * @param gone ends when nobody waits any more
     */
    Future<LongPollResult> await(Wanted wanted, Future<Void> gone) {
        return await(List.of(wanted), gone).getFirst();
    }

    /** The same for an agent that asks again as soon as it hears that it was in vain: it does not hear that before the time is over. */
    Future<LongPollResult> awaitEnd(Wanted wanted, Future<Void> gone) {
        return await(wanted, gone).compose(longPollResult -> {
            long left = wanted.until().minus(clock.get()).toMillis();
            return longPollResult instanceof LongPollResult.InVain && left > 0
                    ? vertx.timer(left, TimeUnit.MILLISECONDS).map(over -> longPollResult)
                    : Future.succeededFuture(longPollResult);
        });
    }

    /** The same of each, in their order; many cost little more than one. */
    List<Future<LongPollResult>> await(List<Wanted> wanted, Future<Void> gone) {
        Optional<List<LongPollResult>> prospects = prospects(wanted);
        if (prospects.isEmpty()) {
            return Collections.nCopies(wanted.size(), Future.succeededFuture(new LongPollResult.Open()));
        }
        List<Future<LongPollResult>> told = new ArrayList<>(wanted.size());
        for (LongPollResult now : prospects.get()) {
            told.add(
                    now instanceof LongPollResult.Open
                            ? join(wanted.get(told.size()), gone)
                            : Future.succeededFuture(now));
        }
        return told;
    }

    private Future<LongPollResult> join(Wanted wanted, Future<Void> gone) {
        // Another message of the same agent may have taken the place of many. Not looked at for each that is refused.
        if (waiting() >= MOST && isSweepDue(LOOK)) {
            sweep();
        }
        if (waiting() >= MOST) {
            return Future.failedFuture(new StateLogException(
                    StateLogException.Kind.OVERLOADED, "More than " + MOST + " requests wait already."));
        }
        Waiter waiter = new Waiter(wanted, Promise.promise(), gone);
        if (wanted.request().command() instanceof Command.AcquireLock acquire) {
            lockQueue.add(acquire, waiter);
            // The lock may be free already, and kept for somebody who does not come.
            seen = -1;
        } else if (wanted.request().command() instanceof Command.WatchKeys watch) {
            keyWaiters.add(watch, waiter);
        } else {
            waitQueue.add(wanted.request().command(), waiter);
        }
        schedule();
        return waiter.told.future();
    }

    int size() {
        return size;
    }

    private int waiting() {
        return waitQueue.size() + lockQueue.size() + keyWaiters.size();
    }

    /** Whether anybody has a place in the queue of a lock. */
    boolean hasLockQueue() {
        return !lockQueue.isEmpty();
    }

    /**
     * Whether this request would now take a lock that somebody else has waited for longer.
     *
     * @param releasing a release is ahead of it in the log, so the lock will be free although it is still held
     */
    boolean wouldOvertake(Command.AcquireLock acquire, boolean releasing) {
        return !lockQueue.isTurnOf(acquire, clock.get())
                && (releasing
                        || read(state -> !state.isLocked(acquire.name(), log.nowMillis()))
                                .orElse(false));
    }

    /** The sender of this request has the lock, or was refused for good. */
    void granted(Command.AcquireLock acquire) {
        lockQueue.granted(acquire).forEach(waiter -> waiter.told.complete(new LongPollResult.Ask()));
    }

    /** What can be said at once; empty where this node does not lead. */
    private Optional<List<LongPollResult>> prospects(List<Wanted> wanted) {
        Duration now = clock.get();
        return read(
                state -> wanted.stream().map(one -> prospect(state, one, now)).toList());
    }

    private LongPollResult prospect(ReplicatedState state, Wanted wanted, Duration now) {
        if (wanted.request().command() instanceof Command.WatchKeys watch) {
            return now.compareTo(wanted.until()) < 0 && !state.journal().hasNews(watch)
                    ? new LongPollResult.Open()
                    : new LongPollResult.Ask();
        }
        if (state.hasAnswered(wanted.request())) {
            return new LongPollResult.InVain(LongPollRequests.NOTHING);
        }
        if (now.compareTo(wanted.until()) < 0 && isBehindOthers(state, wanted.request(), now)) {
            return new LongPollResult.Open();
        }
        return state.inVain(wanted.request(), log.nowMillis())
                .<LongPollResult>map(answer -> now.compareTo(wanted.until()) < 0
                        ? new LongPollResult.Open()
                        : new LongPollResult.InVain(answer.encode()))
                .orElseGet(LongPollResult.Ask::new);
    }

    private boolean isBehindOthers(ReplicatedState state, StateRequest request, Duration now) {
        return request.command() instanceof Command.AcquireLock acquire
                && request.epoch().orElse(state.epoch()) >= state.epoch()
                && !lockQueue.isTurnOf(acquire, now)
                && !state.isHeldBy(acquire, log.nowMillis());
    }

    /** What was applied here, where this node leads: in this order, so that no pause in between makes it older than the question. */
    private <T> Optional<T> read(Function<ReplicatedState, T> how) {
        try {
            return log.mayAct() ? Optional.of(log.readLocal(how)) : Optional.empty();
        } catch (StateLogException stoppedMeanwhile) {
            return Optional.empty();
        }
    }

    private void schedule() {
        size = waiting();
        if (!looking && (size > 0 || hasLockQueue())) {
            looking = true;
            vertx.setTimer((keyWaiters.size() > 0 ? LOOK_FOR_KEYS : LOOK).toMillis(), fired -> look());
        }
    }

    private void look() {
        looking = false;
        boolean sweepDue = isSweepDue(SWEEP.plusMillis(waiting() / SWEPT_A_MILLISECOND));
        // Another leader begins with an entry as well.
        if (sweepDue || hasChanged()) {
            callLucky();
        }
        if (sweepDue) {
            sweep();
        }
        schedule();
    }

    private boolean hasChanged() {
        try {
            return log.readLocal(ReplicatedState::entries) != seen;
        } catch (StateLogException stopped) {
            return true;
        }
    }

    private void callLucky() {
        Optional<List<Waiter>> called = read(this::call);
        if (called.isEmpty()) {
            remove(all -> true).forEach(waiter -> waiter.told.complete(new LongPollResult.Open()));
        }
        called.ifPresent(lucky -> lucky.forEach(waiter -> waiter.told.complete(new LongPollResult.Ask())));
    }

    /** Whether the last sweep was so long ago. */
    private boolean isSweepDue(Duration pause) {
        return clock.get().minus(swept).compareTo(pause) >= 0;
    }

    /** Those who do not wait any longer leave. */
    private void sweep() {
        Duration now = clock.get();
        swept = now;
        List<Waiter> over = remove(
                waiter -> waiter.gone.isComplete() || waiter.wanted.until().compareTo(now) <= 0);
        List<Waiter> late =
                over.stream().filter(waiter -> !waiter.gone.isComplete()).toList();
        prospects(late.stream().map(Waiter::wanted).toList()).ifPresent(prospects -> {
            for (int i = 0; i < late.size(); i++) {
                late.get(i).told.complete(prospects.get(i));
            }
        });
        // Nobody hears of the others, or this node leads no more.
        over.forEach(waiter -> waiter.told.tryComplete(new LongPollResult.Open()));
    }

    private List<Waiter> remove(Predicate<Waiter> over) {
        List<Waiter> removed = new ArrayList<>(waitQueue.remove(over));
        removed.addAll(lockQueue.remove(over, clock.get()));
        removed.addAll(keyWaiters.remove(over));
        return removed;
    }

    private List<Waiter> call(ReplicatedState state) {
        if (state.entries() == seen) {
            return List.of();
        }
        Predicate<Waiter> gone = waiter -> waiter.gone.isComplete();
        List<Waiter> called = new ArrayList<>(waitQueue.call(state, gone));
        called.addAll(lockQueue.call(state::isFree, gone, clock.get()));
        called.addAll(keyWaiters.call(state.journal()));
        // Whoever was called may not ask after all: then it is the next one's turn.
        seen = called.isEmpty() && !lockQueue.hasFreeLock() ? state.entries() : -1;
        return called;
    }
}
