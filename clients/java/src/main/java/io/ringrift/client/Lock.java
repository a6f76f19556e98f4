package io.ringrift.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * A lock that this process holds until it is closed, made for {@code try}. A thread of its own renews it. Safe for use by several threads.
 *
 * <p>The lock is lost when no agent could be reached for most of its time to live, or when somebody else released it. The thread that took it is then
 * interrupted, unless the program handles the loss with {@link #onLost} or {@link #isLost}. A process that was frozen does not know that its lock has expired, so the resource that the lock protects should
 * refuse a {@link #token} lower than the highest it has seen.
 */
public final class Lock implements AutoCloseable {
    private static final Duration LAST_WORDS = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration SELF_WAIT = Duration.ofSeconds(5);
    private static final String[] GONE = {"NOT_OWNER", "NOT_FOUND"};
    /** The locks of this process that are being renewed. */
    private static final Set<Lock> HELD = ConcurrentHashMap.newKeySet();

    private final Api api;
    private final Lease lease;
    private final Duration ttl;
    private final LongSupplier clock;
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Thread keeper;
    private final LockHolder holder = new LockHolder();
    /** When the last successful acquisition or renewal was sent: the time to live began no earlier. */
    private volatile long since;

    private Lock(Api api, Lease lease, Duration ttl, LongSupplier clock, long since) {
        this.api = api;
        this.lease = lease;
        this.ttl = ttl;
        this.clock = clock;
        this.since = since;
        this.keeper = Threads.daemon("ringrift-lock-" + lease.name(), this::keep);
    }

    /**
     * @param wait how long to wait for it; empty: as long as it takes
     * @param clock in nanoseconds
     */
    static Optional<Lock> acquire(Api api, String name, Duration ttl, Optional<Duration> wait, LongSupplier clock) {
        if (wait.isEmpty() && HELD.stream().anyMatch(held -> held.blocks(api, name))) {
            throw new IllegalStateException("The lock " + name + " is already held by this thread, and locks are not"
                    + " reentrant. Take it once, or use tryLock if another thread closes it.");
        }
        // Another owner for every lock that is taken: nobody shares it, not even within this process.
        String owner = api.nodeId() + "/" + UUID.randomUUID();
        Locks locks = new Locks(wait.isEmpty() ? api.with(Patience.FOREVER) : api);
        long began = clock.getAsLong();
        while (true) {
            long asked = clock.getAsLong();
            Duration left = wait.map(all -> all.minusNanos(asked - began)).orElse(Locks.LONGEST_WAIT);
            try {
                Lease lease = locks.acquire(name, owner, ttl, left);
                Lock lock = new Lock(api, lease, ttl, clock, asked);
                // It was granted at some time since then; only what is asked for now says until when it is held.
                if (lock.age().compareTo(ttl.dividedBy(10)) <= 0 || lock.confirm(wait.isEmpty())) {
                    HELD.add(lock);
                    lock.keeper.start();
                    return Optional.of(lock);
                }
            } catch (ApiException refused) {
                if (!refused.is("LOCKED")) {
                    throw refused;
                }
                if (wait.isPresent()) {
                    return Optional.empty();
                }
            } catch (CancellationException interrupted) {
                Interrupts.deferred(() -> giveUp(api, name, owner));
                throw interrupted;
            }
        }
    }

    /** The lock may be granted to a request whose answer nobody waits for. */
    private static void giveUp(Api api, String name, String owner) {
        try {
            Locks locks = new Locks(api.with(Patience.of(LAST_WORDS)));
            // The read may overtake the grant, but a second request shares it.
            Lease held = locks.get(name)
                    .filter(present -> present.owner().equals(owner))
                    .orElseGet(() -> locks.acquire(name, owner, Duration.ofSeconds(1), Duration.ZERO));
            release(api, held);
        } catch (RingRiftException notGranted) {
            Log.write(Level.DEBUG, "Stopped waiting for the lock " + name + ": " + notGranted.getMessage());
        }
    }

    /** An unlimited wait must outlast an outage, so it acquires the lock again instead of failing. */
    private boolean confirm(boolean unlimited) {
        try {
            boolean isHurried = !unlimited && api.patience().total().compareTo(ttl) < 0;
            return isHurried ? renew(api.patience()) : renew(ttl);
        } catch (RingRiftException failure) {
            if (unlimited) {
                return false;
            }
            throw failure;
        }
    }

    /** A pool's thread may have passed this lock on to code that closes it. Only waiting tells that from a deadlock. */
    private boolean blocks(Api other, String wanted) {
        if (!holder.isCurrentThread() || !api.transport().equals(other.transport()) || !name().equals(wanted)) {
            return false;
        }
        Threads.join(Set.of(keeper), SELF_WAIT);
        return !closed.get() && !hasEnded() && !Thread.currentThread().isInterrupted();
    }

    public String name() {
        return lease.name();
    }

    /** The fencing token, higher than that of every lock before; to be sent to whatever the lock protects. */
    public long token() {
        return lease.token();
    }

    /**
     * It is no longer held, or will expire in a moment: what it guards has to stop. A holder that calls this has a second
     * to see a loss, and is then not interrupted.
     */
    public boolean isLost() {
        boolean ended = hasEnded();
        holder.checked(ended);
        return ended;
    }

    private boolean hasEnded() {
        return lost.isDone() || (!closed.get() && isOver());
    }

    /**
     * Runs an action once the lock is lost, or at once if it already is. A lock that cannot be renewed counts as lost when a tenth of its time to
     * live is left, which is the time to stop before somebody else can have it. The action replaces the interrupt of the
     * thread that took the lock, so set one if another thread does the work.
     */
    public void onLost(Runnable action) {
        holder.spare();
        lost.thenRun(action).exceptionally(failure -> {
            Log.threw("The onLost action of the lock " + name(), failure);
            return null;
        });
    }

    /**
     * Releases the lock. Where that fails, the lock expires by itself.
     *
     * @throws LockLostException it was lost before it was closed
     */
    @Override
    public void close() {
        holder.spare();
        if (closed.getAndSet(true)) {
            return;
        }
        Interrupts.deferred(() -> {
            stopKeeping();
            // A refusal that comes late proves nothing: the lock may have expired after its use.
            if (!lost.isDone() && (isOver() || (!release(api, lease) && !isOver()))) {
                reportLoss();
            }
        });
        if (lost.isDone()) {
            throw new LockLostException(
                    "The lock " + name() + " (token " + token() + ") was lost before it was closed.");
        }
    }

    /** A renewal that comes after the release would count as a loss. */
    private void stopKeeping() {
        keeper.interrupt();
        if (Thread.currentThread() != keeper) {
            Threads.join(Set.of(keeper), LAST_WORDS);
        }
    }

    private void reportLoss() {
        Log.write(Level.WARNING, "Lost the lock " + name() + ".");
        lost.complete(null);
    }

    /** Returns false if the agent says that the lock was no longer held. */
    private static boolean release(Api api, Lease held) {
        try {
            new Locks(api.with(Patience.of(LAST_WORDS))).release(held);
        } catch (RingRiftException | CancellationException failure) {
            if (failure instanceof ApiException refused && refused.is(GONE)) {
                return false;
            }
            Log.write(
                    Level.WARNING,
                    "The lock " + held.name() + " could not be released, and will expire: " + failure.getMessage());
        }
        return true;
    }

    private void keep() {
        try {
            while (!isOver()) {
                Thread.sleep(untilRenewal().toMillis());
                try {
                    if (!isOver() && !renew(left())) {
                        break;
                    }
                } catch (RingRiftException failure) {
                    Log.write(Level.WARNING, "The lock " + name() + " could not be renewed: " + failure.getMessage());
                    Thread.sleep(Math.max(0, Patience.shorter(PAUSE, left()).toMillis()));
                }
            }
            reportLoss();
            holder.stop();
        } catch (InterruptedException | CancellationException closed) {
            Log.write(Level.DEBUG, "Stopped renewing the lock " + name() + ".");
        } finally {
            HELD.remove(this);
        }
    }

    /** @return false: it is held no more */
    private boolean renew(Duration within) {
        return renew(new Patience(within, within.dividedBy(3)));
    }

    private boolean renew(Patience patience) {
        long asked = clock.getAsLong();
        try {
            new Locks(api.with(patience)).renew(lease);
            since = asked;
            return true;
        } catch (ApiException refused) {
            if (refused.is(GONE)) {
                return false;
            }
            throw refused;
        }
    }

    Duration untilRenewal() {
        return Patience.longer(Duration.ZERO, ttl.dividedBy(3).minus(age()));
    }

    private boolean isOver() {
        return left().compareTo(Duration.ZERO) <= 0;
    }

    private Duration age() {
        return Duration.ofNanos(clock.getAsLong() - since);
    }

    /** Until it may be over at the earliest, less a tenth for whoever has to end. */
    private Duration left() {
        return ttl.minus(ttl.dividedBy(10)).minus(age());
    }
}
