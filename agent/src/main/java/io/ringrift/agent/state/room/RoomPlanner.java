package io.ringrift.agent.state.room;

import io.ringrift.agent.state.finished.FinishedIndex;
import io.ringrift.agent.state.finished.FinishedItem;
import io.ringrift.agent.state.finished.ItemGroups;
import io.ringrift.agent.state.finished.Usage;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.ResultGroup;
import io.ringrift.agent.state.model.RoomCommands;
import io.ringrift.agent.state.work.ArchivedResults;
import io.ringrift.agent.state.work.WorkQueue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Decides what is forgotten early, and which pending items wait. Held results and inputs are pinned: they are never
 * forgotten early, so their groups wait instead.
 */
public final class RoomPlanner {
    /** A group may take four times what is still free, so the first takes four fifths, and leaves room for others. */
    private static final double SHARE_OF_FREE = 4;

    private static final double LARGEST_SHARE = SHARE_OF_FREE / (SHARE_OF_FREE + 1);

    /** However full the room is, a sweep whose reader keeps up needs this much to run its jobs side by side. */
    private static final double LEAST_SHARE = 1.0 / 32;

    /** However much is pinned, the newest other results stay long enough for whoever waits for them. */
    private static final double LEAST_UNPINNED = 1.0 / 8;

    /** Forgetting a little more than is needed saves an entry for each result. */
    private static final double AFTER_FORGETTING = 127.0 / 128;

    /** Running jobs always report, so even a small limit is exceeded by this much before every group has to wait. */
    private static final long LEAST_EXCESS_BYTES = 64L << 20;

    /** The heap has less to spare than the disk. */
    private static final double MOST_PINNED_INDEX = 9.0 / 8;

    /** Bounds the time that one entry takes. */
    private static final int MAX_FORGOTTEN = 2_000;

    private RoomPlanner() {}

    /**
     * What finished work may take. No cluster gets less room than the heap would give it: an index entry is less than
     * half as large as a whole item.
     *
     * @param heapLimit the limit of the state in the heap
     * @param heapUsed the part of that which is in use
     */
    public static Usage limit(RoomCommands.Limit agreed, long heapLimit, long heapUsed) {
        return new Usage(agreed.bytes(), agreed.indexBytes()).max(new Usage(heapLimit, (heapLimit - heapUsed) / 2));
    }

    /** What finished work can grow to under this limit. */
    public static Usage most(Usage limit) {
        return mostPinned(limit).plus(limit.times(LEAST_UNPINNED));
    }

    private static Usage mostPinned(Usage limit) {
        return new Usage(limit.bytes() + Math.max(limit.bytes(), LEAST_EXCESS_BYTES), (long)
                (limit.indexBytes() * MOST_PINNED_INDEX));
    }

    /** The commands that are due. It is quick while there is room, because the leader asks after every entry. */
    public static List<Command> next(WorkQueue work, Usage limit) {
        ArchivedResults results = work.archived();
        if (results.limit().equals(RoomCommands.Limit.UNKNOWN)) {
            return List.of();
        }
        List<Command> due = new ArrayList<>();
        RoomCommands.Withhold withhold = withhold(work, limit);
        if (!withhold.equals(results.withheld())) {
            due.add(withhold);
        }
        FinishedIndex index = results.index();
        Usage room = limit.minus(index.pinned.usage()).max(limit.times(LEAST_UNPINNED));
        if (index.forgettable.usage().exceeds(room)) {
            due.add(forget(index.forgettable, room.times(AFTER_FORGETTING)));
        }
        return due;
    }

    private static RoomCommands.Withhold withhold(WorkQueue work, Usage limit) {
        ItemGroups<ResultGroup> pinned = work.archived().index().pinned;
        Usage largest = limit.times(LARGEST_SHARE);
        if (!pinned.usage().exceeds(largest)) {
            return RoomCommands.Withhold.NOTHING;
        }
        // What a group's running jobs have added beyond its share must not stop the others.
        Usage free = limit;
        for (ItemGroups.Group group : pinned.all().values()) {
            free = free.minus(group.usage().min(largest));
        }
        Usage share = free.times(SHARE_OF_FREE).max(limit.times(LEAST_SHARE));
        List<ResultGroup> full = pinned.all().entrySet().stream()
                .filter(group -> group.getValue().usage().exceeds(share))
                .map(Map.Entry::getKey)
                .sorted(ResultGroup.ORDER)
                .toList();
        boolean all = pinned.usage().exceeds(mostPinned(limit));
        Stream<ResultGroup> waiting = all ? pinned.all().keySet().stream().sorted(ResultGroup.ORDER) : full.stream();
        return new RoomCommands.Withhold(
                full,
                all,
                NeededInputs.of(work, waiting.filter(ResultGroup::inputs).map(pinned.all()::get)));
    }

    /**
     * Takes the oldest items of whichever group uses most, until the rest fits. A group's last item may have ended just
     * now, so the oldest of all goes in its place.
     */
    private static Command forget(ItemGroups<?> groups, Usage room) {
        Usage used = groups.usage();
        ToLongFunction<Usage> scarce = used.bytes() > room.bytes() ? Usage::bytes : Usage::indexBytes;
        Comparator<Rest> byAge = Comparator.comparingLong(rest -> rest.oldest().endNumber());
        TreeSet<Rest> oldestFirst = new TreeSet<>(byAge);
        TreeSet<Rest> largestFirst =
                new TreeSet<>(Comparator.comparingLong((Rest rest) -> -scarce.applyAsLong(rest.usage()))
                        .thenComparing(byAge));
        Consumer<Rest> add = rest -> {
            oldestFirst.add(rest);
            largestFirst.add(rest);
        };
        groups.all()
                .values()
                .forEach(group -> Rest.of(group.iterator(), group.usage()).ifPresent(add));
        List<Long> chosen = new ArrayList<>();
        while (used.exceeds(room) && chosen.size() < MAX_FORGOTTEN && !largestFirst.isEmpty()) {
            Rest rest = largestFirst.first().later().hasNext() ? largestFirst.first() : oldestFirst.first();
            oldestFirst.remove(rest);
            largestFirst.remove(rest);
            Usage freed = Usage.of(rest.oldest());
            chosen.add(rest.oldest().endNumber());
            used = used.minus(freed);
            Rest.of(rest.later(), rest.usage().minus(freed)).ifPresent(add);
        }
        return new RoomCommands.Forget(chosen);
    }

    /** What is left of a group. */
    private record Rest(FinishedItem oldest, Iterator<FinishedItem> later, Usage usage) {
        static Optional<Rest> of(Iterator<FinishedItem> items, Usage usage) {
            return items.hasNext() ? Optional.of(new Rest(items.next(), items, usage)) : Optional.empty();
        }
    }
}
