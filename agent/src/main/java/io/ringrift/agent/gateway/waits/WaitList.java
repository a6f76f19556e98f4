package io.ringrift.agent.gateway.waits;

import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.RecentChanges;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * All requests that wait at the leader: for work, for a result, for a lock, or on a {@link Feed}.
 *
 * @param <T> a request that waits
 */
public final class WaitList<T> {
    /** How soon {@link #call} must be repeated while {@link #isExpectingRequests} holds. */
    public static final Duration RECHECK = ClaimQueue.RESERVED;

    private final ClaimQueue<T> claims = new ClaimQueue<>();
    private final ResultWaiters<T> results = new ResultWaiters<>();
    private final List<Feed<T>> feeds = Feed.all();
    private final LockQueue<T> locks;
    private final RecentChanges.Reader lockChanges = new RecentChanges.Reader();

    /** Beyond {@code maxLockPlaces} it forgets the places in locks' queues that have no request. */
    public WaitList(int maxLockPlaces) {
        locks = new LockQueue<>(maxLockPlaces);
    }

    public void add(Command command, T who, Duration now) {
        switch (command) {
            case Command.ClaimWork claim -> claims.add(claim, who);
            case Command.AcquireLock acquire -> locks.add(acquire, who, now);
            case Command.GetWork get -> results.add(get.id(), who);
            default -> feedOf(command).orElseThrow().add(command, who);
        }
    }

    /** Notes when the sender's newest request ends, and whether it was told to ask instead of being added. */
    public void arrived(Command command, Duration until, boolean isCalled, Duration now) {
        if (command instanceof Command.AcquireLock acquire) {
            locks.waitsUntil(acquire, until);
            if (isCalled && now.compareTo(until) < 0) {
                locks.calledOnArrival(acquire, now);
            }
        }
    }

    public Optional<Feed<T>> feedOf(Command command) {
        return feeds.stream().filter(feed -> feed.serves(command)).findFirst();
    }

    /**
     * Removes and returns the requests that may get something now.
     *
     * @param gone whether nobody waits for the answer to a request any more
     */
    public List<T> call(ReplicatedState state, Predicate<T> gone, Duration now) {
        List<T> called = new ArrayList<>(claims.call(state, gone, now));
        called.addAll(results.call(state));
        lockChanges.next(state.longPolls().lockChanges(), locks.names()).forEach(locks::changed);
        called.addAll(locks.call(state.longPolls()::isFree, gone, now));
        feeds.forEach(feed -> called.addAll(feed.call(state)));
        return called;
    }

    /** Removes and returns the requests that wait no longer. This is the only method that visits all of them. */
    public List<T> remove(Predicate<T> over, Duration now) {
        List<T> removed = new ArrayList<>(claims.remove(over));
        removed.addAll(results.remove(over));
        removed.addAll(locks.remove(over, now));
        feeds.forEach(feed -> removed.addAll(feed.remove(over)));
        return removed;
    }

    /** Whether items or a lock are kept for somebody who may never ask for them. */
    public boolean isExpectingRequests() {
        return claims.hasReservations() || locks.hasFreeLock();
    }

    /** Ends the reservation of a claim that has been answered. */
    public void answered(Command.ClaimWork claim) {
        claims.answered(claim);
    }

    /** Whether anybody has a place in the queue of a lock. */
    public boolean hasLockQueue() {
        return !locks.isEmpty();
    }

    /** Whether nobody who waits for the lock comes before the sender of this request. */
    public boolean isTurnOf(Command.AcquireLock acquire, Duration now) {
        return locks.isTurnOf(acquire, now);
    }

    /** The sender has the lock, so it gives up its place. Returns its other requests, which may now ask too. */
    public List<T> granted(Command.AcquireLock acquire) {
        return locks.granted(acquire);
    }

    /** The number of requests that wait. */
    public int size() {
        int size = claims.size() + results.size() + locks.size();
        for (Feed<T> feed : feeds) {
            size += feed.size();
        }
        return size;
    }
}
