package io.ringrift.agent.state.work.released;

import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.released.UncollectedResults;
import io.ringrift.agent.state.sweep.SweepTable;
import io.ringrift.agent.state.work.WorkTable;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The ended items that wait for their submitter's acknowledgement, and the back-pressure that bounds them. A sweep with a
 * record follows {@link SweepResults}. Any other item with a hold follows the rules of 0.3.0. Once results are never dropped,
 * {@link ResultRoom} decides for sweeps and for default holds.
 */
final class Holds {
    final UncollectedResults withoutRecord;

    private final Budget budget;
    private final SweepTable records;
    private final SweepResults sweeps;
    private final ResultRoom results;
    private final NavigableSet<WorkItem> byExpiry =
            new TreeSet<>(Comparator.comparingLong(Holds::expiresMillis).thenComparingLong(WorkItem::sequence));

    Holds(Budget budget, WorkTable table, SweepResults sweeps, ResultRoom results) {
        this.budget = budget;
        this.records = table.sweeps;
        this.sweeps = sweeps;
        this.results = results;
        this.withoutRecord = new UncollectedResults(
                budget,
                () -> Math.max(budget.limit() - table.space.reserve() - budget.unfinished(), budget.limit() / 8));
    }

    private static long expiresMillis(WorkItem item) {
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
}
