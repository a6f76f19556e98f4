package io.ringrift.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Claims work for one worker. If that worker keeps failing, it pauses between claims and leaves an item's last attempt
 * to other workers. Pauses alone would not do: it would still fail the oldest item for good while the others are busy.
 */
final class Claimer {
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(20);
    private static final Duration SHORT_PAUSE = Duration.ofSeconds(1);
    private static final Duration PAUSE_AFTER_DECLINING = Duration.ofSeconds(5);
    private static final Duration ANSWER_TIME = Duration.ofSeconds(1);
    private static final int MAX_CLAIM = 1_000;
    private static final int MAX_OFFERED = 1_000;

    private final Api api;
    private final WorkQueue queue;
    private final Set<String> types;
    private final Backoff backoff;
    private final Predicate<String> inProgress;
    /** Items that were released once already, so that a waiting worker could take them. */
    private final Set<String> offered = new HashSet<>();

    private volatile boolean stopped;
    private volatile long lastRequestNanos = System.nanoTime();

    /** @param inProgress whether this worker is doing the item with that id */
    Claimer(Api api, Set<String> types, Backoff backoff, Predicate<String> inProgress) {
        this.api = api;
        this.queue = new WorkQueue(api);
        this.types = types;
        this.backoff = backoff;
        this.inProgress = inProgress;
    }

    /** Waits for a while, and returns up to so many items. For use by one thread. */
    List<WorkItem> claim(int most) throws InterruptedException {
        if (types.stream().noneMatch(backoff::isFailing)) {
            return request(types, Math.min(MAX_CLAIM, most), LONGEST_WAIT);
        }
        long now = System.nanoTime();
        Set<String> ready = types.stream()
                .filter(type -> backoff.pauseLeft(type, now).isEmpty())
                .collect(Collectors.toSet());
        Duration wait = types.stream()
                .flatMap(type -> backoff.pauseLeft(type, now).stream())
                .min(Comparator.naturalOrder())
                .orElse(LONGEST_WAIT);
        if (ready.isEmpty()) {
            // A success of work in progress ends the pause early.
            Thread.sleep(Patience.shorter(wait, SHORT_PAUSE).toMillis() + 1);
            return List.of();
        }
        return claimOne(ready, Patience.shorter(wait, LONGEST_WAIT));
    }

    /**
     * Asks for no further work, and returns how long to wait before interrupting the claiming thread. An answer that is
     * on its way would be lost by an interrupt, and with it an attempt of each item in it.
     */
    Duration stop() {
        stopped = true;
        return ANSWER_TIME.minusNanos(System.nanoTime() - lastRequestNanos);
    }

    private List<WorkItem> request(Set<String> wanted, int most, Duration wait) {
        if (stopped) {
            return List.of();
        }
        lastRequestNanos = System.nanoTime();
        return queue.claim(wanted, most, wait);
    }

    /** Declined items are held until the end, or they would hide the work behind them. */
    private List<WorkItem> claimOne(Set<String> ready, Duration wait) throws InterruptedException {
        List<WorkItem> declined = new ArrayList<>();
        Optional<WorkItem> next = request(ready, 1, wait).stream().findFirst();
        try {
            while (next.isPresent() && isAtRisk(next.get())) {
                declined.add(next.get());
                if (!othersMayDoIt(next.get(), declined)) {
                    declined.remove(next.get());
                    break;
                }
                next = request(ready, 1, Duration.ZERO).stream().findFirst();
            }
        } finally {
            declined.forEach(this::release);
        }
        if (next.isEmpty() && !declined.isEmpty() && !stopped) {
            Thread.sleep(PAUSE_AFTER_DECLINING.toMillis());
        }
        return next.stream().toList();
    }

    private boolean isAtRisk(WorkItem item) {
        return item.attempt() > 0 && item.isLastAttempt() && backoff.failedAmongOthers(item.type(), item.id());
    }

    /** An idle worker takes the item as soon as it is released; a busy one shows by the work that it holds. */
    private boolean othersMayDoIt(WorkItem item, List<WorkItem> declined) {
        if (offered.size() >= MAX_OFFERED) {
            offered.clear();
        }
        if (offered.add(item.id())) {
            Log.write(Level.INFO, item.label() + " has failed here before; its last attempt is left to other workers.");
            return true;
        }
        Set<String> own = declined.stream().map(WorkItem::id).collect(Collectors.toSet());
        return Stream.of("running", "claimed")
                .flatMap(status -> queue.list(Map.of("type", item.type(), "status", status)))
                .anyMatch(held -> !own.contains(held.id()) && !inProgress.test(held.id()));
    }

    /** It is released even if the worker is being closed, which interrupts this thread. */
    private void release(WorkItem item) {
        lastRequestNanos = System.nanoTime();
        Interrupts.deferred(() -> {
            try {
                new WorkQueue(api.with(Patience.of(LONGEST_WAIT))).release(item);
            } catch (RingRiftException | CancellationException failure) {
                Log.write(Level.WARNING, item.label() + " could not be released: " + failure.getMessage());
            }
        });
    }
}
