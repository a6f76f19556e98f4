package io.ringrift.agent.state.model.released;

import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.WorkItem;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * The back-pressure on items that have a hold and no sweep's record. Their ids say which belong together. A sweep is
 * behind if its results take more than half of the space that is still free, so an abandoned sweep slows no other. Its
 * items are then withheld, except those before its first uncollected result: a submitter that collects in order is
 * waiting for exactly these.
 */
public final class UncollectedResults {
    /** Sorts the ids of one sweep by the number at their end. */
    public static final Comparator<WorkItem> BY_INDEX =
            Comparator.comparingInt((WorkItem item) -> item.id().length()).thenComparing(WorkItem::id);

    /** A smaller result is always taken, since it adds little to what its item takes already. */
    private static final int SMALL_RESULT = 1_024;

    private final Budget budget;
    private final LongSupplier resultRoom;
    private final Map<String, Sweep> sweeps = new HashMap<>();

    private static final class Sweep {
        private final NavigableSet<WorkItem> items = new TreeSet<>(BY_INDEX);
        private long bytes;
    }

    public UncollectedResults(Budget budget, LongSupplier resultRoom) {
        this.budget = budget;
        this.resultRoom = resultRoom;
    }

    /** Returns the id without the digits at its end. */
    public static String sweep(String id) {
        int end = id.length();
        while (end > 0 && id.charAt(end - 1) >= '0' && id.charAt(end - 1) <= '9') {
            end--;
        }
        return id.substring(0, end);
    }

    public void add(WorkItem item) {
        Sweep sweep = sweeps.computeIfAbsent(sweep(item.id()), name -> new Sweep());
        sweep.items.add(item);
        sweep.bytes += item.size();
    }

    public void remove(WorkItem item) {
        String name = sweep(item.id());
        Sweep sweep = sweeps.get(name);
        sweep.items.remove(item);
        sweep.bytes -= item.size();
        if (sweep.items.isEmpty()) {
            sweeps.remove(name);
        }
    }

    /** If not, no sweep is behind. */
    public boolean isUnderPressure() {
        return exceedsShare(budget.uncollected());
    }

    /** Whether this item has a hold, and its submitter is behind. */
    public boolean isBehind(WorkItem item) {
        if (item.timeline().holdMillis() == 0 || !isUnderPressure()) {
            return false;
        }
        Sweep sweep = sweeps.get(sweep(item.id()));
        return sweep != null && exceedsShare(sweep.bytes);
    }

    /**
     * Whether the item can end with a result or error of this size. Many jobs may have begun before the pressure. The
     * item that the submitter waits for gets extra space, and so does one whose worker is needed to run that item.
     */
    public boolean hasRoomFor(WorkItem held, long bytes, boolean workerIsNeeded) {
        long extra = workerIsNeeded ? budget.limit() / 16 : 0;
        long room = resultRoom.getAsLong() + (isAwaited(held) ? budget.limit() / 8 : extra);
        return held.timeline().holdMillis() == 0
                || bytes <= SMALL_RESULT
                || budget.uncollected() == 0
                || budget.uncollected() + bytes <= room;
    }

    /** Whether it comes before the first uncollected result of its sweep. */
    public boolean isAwaited(WorkItem item) {
        Sweep sweep = sweeps.get(sweep(item.id()));
        return sweep == null || BY_INDEX.compare(item, sweep.items.first()) < 0;
    }

    private boolean exceedsShare(long bytes) {
        return 2 * bytes > resultRoom.getAsLong() - budget.uncollected();
    }
}
