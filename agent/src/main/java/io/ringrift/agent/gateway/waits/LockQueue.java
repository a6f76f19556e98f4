package io.ringrift.agent.gateway.waits;

import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.time.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The order in which those who wait get each lock. A place belongs to an owner, not to a request, so it lasts from one
 * long poll to the next. Only the leader has it, and nothing of it is in the log. Pure.
 *
 * @param <T> a request that waits
 */
final class LockQueue<T> {
    /** How long a free lock is kept for the one who was told to ask for it. */
    static final Duration TO_ASK = Duration.ofSeconds(1);

    /** How long a free lock is kept for those who are between two requests. */
    static final Duration TO_RETURN = Duration.ofMillis(250);

    /** Both end this long after the owner's wait is over, because it has most likely left. */
    static final Duration AFTER_WAIT = Duration.ofMillis(50);

    /**
     * A free lock is not kept for an owner that has waited for less, or short waits that give up would leave it idle
     * after every release. This is a second, less the time that a request may take to reach the leader.
     */
    static final Duration SHORT_WAIT = Duration.ofMillis(950);

    /** How long a place is remembered without a request. */
    static final Duration REMEMBERED = Duration.ofSeconds(10);

    private final Map<String, Line> lines = new HashMap<>();

    /** The locks that the next call examines: those that have changed, and free ones that are kept for somebody. */
    private final Set<String> active = new LinkedHashSet<>();

    private final int maxPlaces;
    private int size;

    private record Owner(String owner, Optional<String> holder) {
        static Owner of(Command.AcquireLock request) {
            return new Owner(request.owner(), request.holder());
        }
    }

    private final class Place {
        private final List<T> requests = new ArrayList<>();
        private final Duration since;
        private Duration emptySince = Duration.ZERO;
        private Duration until = Duration.ZERO;
        private boolean called;

        Place(Duration since) {
            this.since = since;
        }
    }

    private final class Line {
        private final Map<Owner, Place> places = new LinkedHashMap<>();
        private Optional<Duration> freeSince = Optional.empty();

        Optional<Map.Entry<Owner, Place>> first(Duration now) {
            return places.entrySet().stream()
                    .filter(each -> counts(each.getValue(), now))
                    .findFirst();
        }

        private boolean counts(Place place, Duration now) {
            if (!place.requests.isEmpty()) {
                return true;
            }
            if (!isWithin(AFTER_WAIT, Durations.max(place.until, place.emptySince), now)) {
                return false;
            }
            // The bound on the free time stops a stream of short waits from keeping the lock free for ever.
            return place.called
                    ? isWithin(TO_ASK, place.emptySince, now)
                    : !isWithin(SHORT_WAIT, place.since, place.emptySince)
                            && isWithin(TO_RETURN, place.emptySince, now)
                            && isWithin(TO_RETURN, freeSince.orElse(now), now);
        }
    }

    /** Beyond {@code maxPlaces} it forgets the places that have no request. */
    LockQueue(int maxPlaces) {
        this.maxPlaces = maxPlaces;
    }

    void add(Command.AcquireLock request, T who, Duration now) {
        Line line = lines.computeIfAbsent(request.name(), name -> new Line());
        Place place = line.places.computeIfAbsent(Owner.of(request), owner -> new Place(now));
        place.requests.add(who);
        place.called = false;
        active.add(request.name());
        size++;
    }

    /** Notes when the owner's newest request ends. */
    void waitsUntil(Command.AcquireLock request, Duration until) {
        placeOf(request).ifPresent(place -> place.until = until);
    }

    /** The owner was told to ask when its request arrived. It keeps its turn, as if it had been called from the queue. */
    void calledOnArrival(Command.AcquireLock request, Duration now) {
        placeOf(request).ifPresent(place -> {
            place.called = true;
            place.emptySince = now;
        });
    }

    private Optional<Place> placeOf(Command.AcquireLock request) {
        return Optional.ofNullable(lines.get(request.name())).map(line -> line.places.get(Owner.of(request)));
    }

    /** The lock was acquired, renewed or released, or it has expired. */
    void changed(String lock) {
        if (lines.containsKey(lock)) {
            active.add(lock);
        }
    }

    /** The locks that have a queue. */
    Set<String> names() {
        return lines.keySet();
    }

    /** Whether nobody who waits comes before the sender of this request. */
    boolean isTurnOf(Command.AcquireLock request, Duration now) {
        return Optional.ofNullable(lines.get(request.name()))
                .flatMap(line -> line.first(now))
                .map(first -> first.getKey().equals(Owner.of(request)))
                .orElse(true);
    }

    /** The sender has the lock, so it gives up its place. Returns its other requests, which may now ask too. */
    List<T> granted(Command.AcquireLock request) {
        Line line = lines.get(request.name());
        if (line == null) {
            return List.of();
        }
        line.freeSince = Optional.empty();
        active.add(request.name());
        Place place = line.places.remove(Owner.of(request));
        List<T> others = place == null ? List.of() : place.requests;
        size -= others.size();
        return others;
    }

    /**
     * Takes out the requests whose turn it is.
     *
     * @param isFree whether nobody holds a lock
     * @param gone whether nobody waits for the answer to a request any more
     */
    List<T> call(Predicate<String> isFree, Predicate<T> gone, Duration now) {
        List<T> called = new ArrayList<>();
        for (String lock : List.copyOf(active)) {
            Line line = lines.get(lock);
            line.freeSince = isFree.test(lock) ? Optional.of(line.freeSince.orElse(now)) : Optional.empty();
            Optional<Place> first =
                    line.freeSince.flatMap(since -> line.first(now)).map(Map.Entry::getValue);
            if (first.isEmpty()) {
                active.remove(lock);
            } else if (!first.get().requests.isEmpty()) {
                first.get().called |= !first.get().requests.stream().allMatch(gone);
                take(first.get(), all -> true, called, now);
            }
        }
        return called;
    }

    /** Whether a free lock may be kept for somebody, so that {@link #call} has to be repeated as time passes. */
    boolean hasFreeLock() {
        return !active.isEmpty();
    }

    /** Takes out the requests that wait no longer, and forgets the places that nobody has returned to. */
    List<T> remove(Predicate<T> over, Duration now) {
        List<T> removed = new ArrayList<>();
        boolean crowded =
                lines.values().stream().mapToInt(line -> line.places.size()).sum() > maxPlaces;
        for (Line line : lines.values()) {
            line.places.values().forEach(place -> take(place, over, removed, now));
            line.places
                    .values()
                    .removeIf(place ->
                            place.requests.isEmpty() && (crowded || !isWithin(REMEMBERED, place.emptySince, now)));
        }
        lines.values().removeIf(line -> line.places.isEmpty());
        active.retainAll(lines.keySet());
        return removed;
    }

    private void take(Place place, Predicate<T> which, List<T> into, Duration now) {
        int before = place.requests.size();
        if (place.requests.removeIf(request -> which.test(request) && into.add(request))) {
            size -= before - place.requests.size();
            place.emptySince = now;
        }
    }

    /** The number of requests that wait. */
    int size() {
        return size;
    }

    /** Whether nobody has a place. */
    boolean isEmpty() {
        return lines.isEmpty();
    }

    private static boolean isWithin(Duration span, Duration since, Duration now) {
        return now.minus(since).compareTo(span) < 0;
    }
}
