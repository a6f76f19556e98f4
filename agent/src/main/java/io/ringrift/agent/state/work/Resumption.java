package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkSummary;

/** Moves the queue's deadlines past a time in which nobody could report or read anything. */
public final class Resumption {
    /** No claim ends sooner after the return, because a worker's own agent may be switched on later than the leader. */
    public static final long GRACE_MILLIS = 60_000;

    private Resumption() {}

    /** The queue was off from {@code since} until {@code now}. */
    static void apply(WorkTable table, Cordons cordons, long since, long now) {
        for (WorkItem held : table.index.held()) {
            long changed = Math.max(held.changedMillis(), now + GRACE_MILLIS - held.timeoutMillis());
            long deadline = Math.max(held.deadlineMillis(), now + Math.max(GRACE_MILLIS, held.heartbeatMillis()));
            // As after a restore, the claim ends at no cost if its worker is never heard again.
            table.put(held.with(held.status(), changed, deadline)
                    .with(held.timeline().withRestored(true)));
        }
        for (WorkSummary result : table.results().held()) {
            table.hold(result, result.holdMillis() + now - since, false);
        }
        table.ended.retention = table.ended.retention.deferred(since, now);
        table.sweeps.renewReaders(since, now);
        cordons.prolong(since, now, GRACE_MILLIS);
    }
}
