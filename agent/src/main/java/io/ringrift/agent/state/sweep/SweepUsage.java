package io.ringrift.agent.state.sweep;

import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkSummary;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/** Counts the items of one sweep that are in the state. All of it follows from the items, so no snapshot stores it. */
public final class SweepUsage {
    private static final Comparator<WorkItem> BY_NUMBER = Comparator.comparingLong(WorkItem::number);

    /** The items with a hold, whether or not they have ended. A collector waits for the first one. */
    final NavigableSet<WorkItem> withHold = new TreeSet<>(BY_NUMBER);

    /** Those of them that have ended. */
    final NavigableSet<WorkItem> held = new TreeSet<>(BY_NUMBER);

    long count;
    long bytes;

    /** What cannot be forgotten, apart from the held results. */
    long itemBytes;

    long resultBytes;

    /** The held items on the disk. The two sets and the two sizes above concern only the heap. */
    long archivedHolds;

    long archivedHeldBytes;

    private final long[] byStatus = new long[WorkItem.Status.values().length];

    /** @param sign 1 for an item that is added, -1 for one that is removed */
    @SuppressWarnings("EnumOrdinal")
    void count(WorkSummary summary, int sign) {
        long size = summary.size();
        boolean hasHold = summary.holdMillis() > 0;
        count += sign;
        bytes += sign * size;
        byStatus[summary.status().ordinal()] += sign;
        if (!(summary instanceof WorkItem item)) {
            archivedHolds += hasHold ? sign : 0;
            archivedHeldBytes += hasHold ? sign * size : 0;
            return;
        }
        if (hasHold) {
            update(withHold, item, sign);
        }
        if (!item.status().isFinished()) {
            itemBytes += sign * size;
        } else if (hasHold) {
            update(held, item, sign);
            itemBytes += sign * (size - item.outcome().length);
            resultBytes += (long) sign * item.outcome().length;
        }
    }

    public NavigableSet<WorkItem> withHold() {
        return withHold;
    }

    public NavigableSet<WorkItem> held() {
        return held;
    }

    public long itemBytes() {
        return itemBytes;
    }

    public long resultBytes() {
        return resultBytes;
    }

    public boolean hasHolds() {
        return archivedHolds > 0 || !withHold.isEmpty();
    }

    /** Whether no item with a hold comes before this one. */
    public boolean isNext(WorkItem item) {
        return withHold.isEmpty() || item.number() <= withHold.first().number();
    }

    long pinnedBytes() {
        return itemBytes + resultBytes;
    }

    List<Long> byStatus() {
        return Arrays.stream(byStatus).boxed().toList();
    }

    private static void update(Set<WorkItem> items, WorkItem item, int sign) {
        if (sign > 0) {
            items.add(item);
        } else {
            items.remove(item);
        }
    }
}
