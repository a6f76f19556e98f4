package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.sweep.SweepRoom;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Decides how much of the state work may take. After the upgrade, submissions leave a reserve. Half of it is for keys
 * and locks alone. The other half also takes errors, progress, histories, and a small item that would be claimed next.
 */
public final class WorkSpace {
    private static final long MAX_RESERVE = 4L << 20;
    private static final long SMALL_ITEM = 64L << 10;

    public final SweepRoom sweeps;

    private final Budget budget;
    private final WorkTable table;

    WorkSpace(Budget budget, WorkTable table) {
        this.budget = budget;
        this.table = table;
        this.sweeps = new SweepRoom(
                table.sweeps,
                () -> table.rules,
                budget,
                () -> free(reserve()),
                sweep -> table.results().isBehind(sweep));
    }

    long limit() {
        return budget.limit();
    }

    /** Whether an unfinished item may grow by this much. */
    boolean fits(WorkItem item, long more) {
        return more <= 0 || (budget.fits(more + reserve() / 2) && (!item.isOfSweep() || sweeps.mayGrow(more)));
    }

    /** Refuses with LIMIT_EXCEEDED unless these items can become pending. */
    void require(Collection<WorkItem> items) {
        long more = items.stream().mapToLong(WorkItem::size).sum();
        if (!table.rules.keepsReserve()) {
            budget.require(more);
            return;
        }
        boolean urgent = items.size() == 1
                && more <= SMALL_ITEM
                && isNext(items.iterator().next());
        items.stream()
                .filter(WorkItem::isOfSweep)
                .collect(Collectors.groupingBy(WorkItem::sweep, TreeMap::new, Collectors.toList()))
                .forEach(this::requireShare);
        long free = free(urgent ? reserve() / 2 : reserve());
        if (more > 0 && more > free) {
            throw full(more, Math.max(0, free), more <= free + table.pinnedBytes());
        }
    }

    private long free(long reserved) {
        return budget.limit() - reserved - budget.unfinished() - budget.uncollected();
    }

    private void requireShare(String sweep, List<WorkItem> items) {
        if (!sweeps.fits(items)) {
            long more = items.stream().mapToLong(WorkItem::size).sum();
            boolean waitingHelps = more <= sweeps.withLoan() + table.pinnedBytes();
            throw refusal(
                    "These items take " + more + " bytes, and the sweep " + sweep + " has no room for them in its share"
                            + " of the replicated state. "
                            + (waitingHelps
                                    ? "Send them again when some work has ended, or send fewer."
                                    : "Send fewer or smaller items, or delete keys (DELETE /kv/KEY)."),
                    waitingHelps);
        }
    }

    /** What submissions leave for keys and locks. */
    public long reserve() {
        return table.rules.keepsReserve() ? Math.min(budget.limit() / 16, MAX_RESERVE) : 0;
    }

    private boolean isNext(WorkItem item) {
        Command.ClaimWork claim = new Command.ClaimWork("", Set.of(item.type()), 1);
        return item.isReady()
                && table.lanes
                        .best(claim, type -> true, table.index)
                        .filter(other -> other.priority() >= item.priority())
                        .isEmpty();
    }

    private Refused full(long more, long free, boolean waitingHelps) {
        String advice = waitingHelps
                ? "Send it again when some work has ended, or delete pending work (DELETE /work/ID)."
                : "Send fewer or smaller items, or delete keys (DELETE /kv/KEY).";
        return refusal(
                "This work takes " + more + " bytes of the replicated state, and " + free + " of its " + budget.limit()
                        + " are free for work; " + reserve() + " are reserved for keys and locks. " + advice,
                waitingHelps);
    }

    private Refused refusal(String message, boolean waitingHelps) {
        Map<String, String> details = new HashMap<>(Map.of(
                "limit_bytes", Long.toString(budget.limit()),
                "used_bytes", Long.toString(budget.used()),
                "retry", waitingHelps ? "later" : "never"));
        sweeps.largest().stream().findFirst().ifPresent(name -> details.put("sweep", name));
        return new Refused(
                Answer.Code.LIMIT_EXCEEDED,
                message + sweeps.describeLargest() + table.results().describeLargestType()
                        + " More memory for the agents raises the limit.",
                details);
    }
}
