package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.released.UncollectedResults;
import io.ringrift.agent.state.sweep.SweepRoom;
import io.ringrift.agent.state.sweep.SweepTable;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The ended items that wait for their submitter's acknowledgement, and the back-pressure that bounds them. A sweep with a
 * record follows {@link SweepRoom}. Any other item with a hold follows the rules of 0.3.0. Once results are never dropped,
 * {@link ResultRoom} decides for sweeps and for default holds.
 */
final class Holds {
    final UncollectedResults withoutRecord;

    private final Budget budget;
    private final SweepTable records;
    private final SweepRoom sweeps;
    private final ResultRoom results;
    private final NavigableSet<WorkItem> byExpiry =
            new TreeSet<>(Comparator.comparingLong(Holds::expiresMillis).thenComparingLong(WorkItem::sequence));

    Holds(Budget budget, WorkSpace space, SweepTable records) {
        this.budget = budget;
        this.records = records;
        this.sweeps = space.sweeps;
        this.results = space.results;
        this.withoutRecord = new UncollectedResults(budget, space::resultRoom);
    }

    static long expiresMillis(WorkItem item) {
        return item.changedMillis() + item.timeline().holdMillis();
    }

    void add(WorkItem item) {
        if (isExplicitSingle(item)) {
            withoutRecord.add(item);
        }
        byExpiry.add(item);
        budget.addUncollected(item.size());
    }

    void remove(WorkItem item) {
        if (isExplicitSingle(item)) {
            withoutRecord.remove(item);
        }
        byExpiry.remove(item);
        budget.addUncollected(-item.size());
    }

    List<WorkItem> all() {
        return List.copyOf(byExpiry);
    }

    Optional<WorkItem> nextToExpire() {
        return byExpiry.isEmpty() ? Optional.empty() : Optional.of(byExpiry.first());
    }

    /** If not, no submitter is behind. */
    boolean mayWithhold() {
        return !records.all().isEmpty() || withoutRecord.isUnderPressure() || results.mayWithhold();
    }

    /** Whether this item has a hold, and its submitter is behind. */
    boolean isBehind(WorkItem item) {
        if (results.governs(item)) {
            return results.isBehind(item);
        }
        return item.isOfSweep()
                ? item.timeline().holdMillis() > 0 && sweeps.isBehind(item.sweep())
                : withoutRecord.isBehind(item);
    }

    boolean isAwaited(WorkItem item) {
        if (results.governs(item)) {
            return results.isNeeded(item);
        }
        return item.isOfSweep() ? sweeps.isAwaited(item) : withoutRecord.isAwaited(item);
    }

    private static boolean isExplicitSingle(WorkItem item) {
        return !item.isOfSweep() && !item.timeline().reading().isByDefault();
    }

    boolean withholds(WorkItem pending) {
        return isBehind(pending) && !isAwaited(pending);
    }
}
