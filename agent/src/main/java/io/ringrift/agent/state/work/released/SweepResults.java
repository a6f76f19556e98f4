package io.ringrift.agent.state.work.released;

import io.ringrift.agent.state.model.Sweep;
import io.ringrift.agent.state.model.SweepLimits;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.sweep.SweepRoom;
import io.ringrift.agent.state.sweep.SweepTable;
import io.ringrift.agent.state.sweep.SweepUsage;
import io.ringrift.agent.state.work.WorkTable;
import java.util.function.Supplier;

/** Gives the held results of each sweep a share of the heap. */
final class SweepResults {
    private final SweepTable table;
    private final SweepRoom room;
    private final Supplier<SweepLimits> limits;
    private long now;

    SweepResults(WorkTable work) {
        this.table = work.sweeps;
        this.room = work.space.sweeps;
        this.limits = () -> work.rules().sweeps();
    }

    /** The state's time, by which collectors count as present or not. */
    void advance(long millis) {
        now = millis;
    }

    /** Whether an item that has ended without a hold can get one again. */
    boolean mayHoldAgain(WorkItem ended) {
        SweepUsage usage = table.usage(ended.sweep());
        return resultFits(usage, ended.outcome().length)
                && room.isWithinShare(
                        usage.itemBytes(), ended.size(), limits.get().heldItemPercent());
    }

    /**
     * Whether an item keeps its hold if it ends with a result of this size. A collector that reads in order frees nothing
     * until it has the first results, so those may borrow.
     */
    boolean keepsHold(WorkItem item, long bytes) {
        SweepUsage usage = table.usage(item.sweep());
        if (resultFits(usage, bytes)) {
            return true;
        }
        if (bytes > room.withLoan()) {
            return false;
        }
        long position = usage.withHold().isEmpty()
                ? 1
                : item.number() - usage.withHold().first().number() + 1;
        boolean isNeededSoon =
                position <= Math.max(1, room.withLoan() * limits.get().resultPercent() / 100 / Math.max(1, bytes));
        return bytes <= limits.get().smallResultBytes()
                || (isRead(item.sweep()) && (usage.held().isEmpty() || isNeededSoon));
    }

    /**
     * Whether a result stays at its worker for now. It does only while a collector is there, and can make room without
     * this result and without this worker.
     */
    boolean mustWait(WorkItem item, long bytes) {
        SweepUsage usage = table.usage(item.sweep());
        if (item.timeline().holdMillis() == 0 || bytes <= limits.get().smallResultBytes() || !isRead(item.sweep())) {
            return false;
        }
        WorkItem next = usage.withHold().first();
        boolean needsWorker = next.status() == WorkItem.Status.PENDING && next.isReady();
        return !usage.held().isEmpty() && !usage.isNext(item) && !needsWorker && !keepsHold(item, bytes);
    }

    /** Whether another result like the sweep's latest would exceed its share. */
    boolean isBehind(String name) {
        SweepUsage usage = table.usage(name);
        return !usage.withHold().isEmpty()
                && !resultFits(usage, table.find(name).map(Sweep::resultBytes).orElse(0L));
    }

    /** Whether a collector that reads in order waits for this item. */
    boolean isAwaited(WorkItem item) {
        SweepUsage usage = table.usage(item.sweep());
        return isRead(item.sweep())
                && (usage.held().isEmpty()
                        || item.number() < usage.held().first().number());
    }

    /** Whether somebody collects the sweep now. */
    boolean isRead(String name) {
        return table.find(name).filter(sweep -> sweep.readUntilMillis() > now).isPresent();
    }

    private boolean resultFits(SweepUsage usage, long bytes) {
        return room.isWithinShare(usage.resultBytes(), bytes, limits.get().resultPercent());
    }
}
