package io.ringrift.agent.gateway.waits;

import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.RecentChanges;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Claims that wait for work, in the order of their arrival. Only as many are called as there are items, because every
 * claim that comes too late still costs a write to the log.
 */
final class ClaimQueue<T> {
    /** How long items are reserved for the claims that were called. After that, the next claims are called too. */
    static final Duration RESERVED = Duration.ofMillis(10);

    private final Map<Command.ClaimWork, Line> lines = new HashMap<>();
    private final Map<String, Set<Line>> byType = new HashMap<>();
    private final RecentChanges.Reader changes = new RecentChanges.Reader();

    /** The lines that every call examines: new ones, those that have items on offer, and the one for any type. */
    private final Set<Line> active = new LinkedHashSet<>();

    private int size;

    private record Waiter<T>(T who, int wants, String node) {}

    /** The claims that want the same. */
    private final class Line {
        private final Command.ClaimWork wanted;
        private final Queue<Waiter<T>> waiting = new ArrayDeque<>();
        private long reserved;
        private Duration reservedUntil = Duration.ZERO;

        Line(Command.ClaimWork wanted) {
            this.wanted = wanted;
        }
    }

    void add(Command.ClaimWork claim, T who) {
        Line line = lines.computeIfAbsent(wanted(claim), Line::new);
        if (line.waiting.isEmpty()) {
            line.wanted
                    .types()
                    .forEach(type -> byType.computeIfAbsent(type, same -> new LinkedHashSet<>())
                            .add(line));
        }
        line.waiting.add(new Waiter<>(who, claim.max(), claim.node()));
        active.add(line);
        size++;
    }

    /**
     * Removes and returns the claims whose turn it is. Claims of cordoned nodes keep their places.
     *
     * @param gone whether nobody waits for the answer any more, so that no item is reserved for it
     */
    List<T> call(ReplicatedState state, Predicate<T> gone, Duration now) {
        for (String type : changes.next(state.work().types.changes(), byType.keySet())) {
            if (byType.containsKey(type) && state.work().pending(Set.of(type)) > 0) {
                active.addAll(byType.get(type));
            }
        }
        List<T> called = new ArrayList<>();
        for (Line line : List.copyOf(active)) {
            long offered = state.longPolls().offers(line.wanted);
            if (now.compareTo(line.reservedUntil) >= 0) {
                line.reserved = 0;
            }
            for (Iterator<Waiter<T>> next = line.waiting.iterator(); offered > line.reserved && next.hasNext(); ) {
                Waiter<T> first = next.next();
                if (!state.isCordoned(first.node)) {
                    next.remove();
                    called.add(first.who);
                    line.reserved += gone.test(first.who) ? 0 : first.wants;
                    line.reservedUntil = now.plus(RESERVED);
                }
            }
            if (line.waiting.isEmpty()) {
                drop(line);
            } else if (offered == 0
                    && line.reserved == 0
                    && !line.wanted.types().isEmpty()) {
                active.remove(line);
            }
        }
        size -= called.size();
        return called;
    }

    /** Whether items are reserved for claims that were called, while other claims wait behind them. */
    boolean hasReservations() {
        return active.stream().anyMatch(line -> line.reserved > 0);
    }

    /** Ends the reservation of a claim that has been answered. */
    void answered(Command.ClaimWork claim) {
        Line line = lines.get(wanted(claim));
        if (line != null) {
            line.reserved = Math.max(0, line.reserved - claim.max());
        }
    }

    List<T> remove(Predicate<T> over) {
        List<T> removed = new ArrayList<>();
        for (Line line : List.copyOf(lines.values())) {
            line.waiting.removeIf(waiter -> over.test(waiter.who) && removed.add(waiter.who));
            if (line.waiting.isEmpty()) {
                drop(line);
            }
        }
        size -= removed.size();
        return removed;
    }

    int size() {
        return size;
    }

    private void drop(Line line) {
        lines.remove(line.wanted);
        active.remove(line);
        for (String type : line.wanted.types()) {
            Set<Line> ofType = byType.get(type);
            ofType.remove(line);
            if (ofType.isEmpty()) {
                byType.remove(type);
            }
        }
    }

    /** The claim without what differs between those who wait for the same items. */
    private static Command.ClaimWork wanted(Command.ClaimWork claim) {
        return new Command.ClaimWork("", claim.types(), 1, claim.spared());
    }
}
