package io.ringrift.agent.state.work.released;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.model.WorkSummary;
import io.ringrift.agent.state.model.released.UncollectedResults;
import io.ringrift.agent.state.timeline.Reading;
import io.ringrift.agent.state.work.ResultRules;
import io.ringrift.agent.state.work.WorkIndex;
import io.ringrift.agent.state.work.WorkQueue;
import io.ringrift.agent.state.work.WorkTable;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Keeps finished work in the heap, and rations that between keys, unfinished work and results. */
public final class HeapResults implements ResultRules {
    /** However many failures there are, the latest results keep this much, so that their readers find them. */
    private static final long LEAST_FOR_RESULTS = 2L << 20;

    private final WorkQueue queue;
    private final WorkTable table;
    private final SweepResults sweeps;
    private final ResultRoom room;
    private final Holds holds;
    private final ResultAdmission admission;
    private final NavigableMap<Long, WorkItem> byNumber = new TreeMap<>();
    private final ForgettableWork failures = new ForgettableWork();

    /** Completed and cancelled items. */
    private final ForgettableWork others = new ForgettableWork();

    /** The finished items from before ends had numbers. */
    private final NavigableSet<WorkItem> unnumbered = new TreeSet<>(WorkIndex.BY_CHANGE);

    private final NavigableSet<WorkItem> inputs = new TreeSet<>(WorkIndex.BY_CHANGE);

    /**
     * @param sweep its name, or what its ids begin with if it has no record; empty for single items with a default hold
     * @param priority of such single items, because a reader may need a less urgent one first
     * @param first whether its items may start although the others wait for their reader
     */
    private record LaneKey(Optional<String> sweep, boolean hasRecord, OptionalInt priority, boolean first) {}

    public HeapResults(WorkQueue.Parts parts) {
        this.queue = parts.queue();
        this.table = parts.table();
        this.sweeps = new SweepResults(table);
        this.room = new ResultRoom(table, parts.budget(), sweeps);
        this.holds = new Holds(parts.budget(), table, sweeps, room);
        this.admission =
                new ResultAdmission(table, room, parts.budget(), parts.attempts(), () -> queue.pending(Set.of()) > 0);
    }

    @Override
    public WorkItem beforeStoring(WorkItem changed, boolean ends) {
        if (table.rules().keepsResults()) {
            return withCurrentHold(changed);
        }
        return ends ? withHoldIfItFits(changed) : changed;
    }

    /** Drops what no longer applies in the item's status. */
    private static WorkItem withCurrentHold(WorkItem item) {
        Reading reading = item.timeline().reading();
        if (reading.equals(Reading.NONE) || item.status().isHeld()) {
            return item;
        }
        if (!item.status().isFinished()) {
            return reading.waitsAtWorker() ? item.with(reading.withWaitingSinceMillis(0)) : item;
        }
        WorkItem ended = item.with(Reading.forUpTo(reading.untilReadMillis()));
        return ResultRoom.keepsHold(ended) ? ended : ended.with(ended.timeline().withHoldMillis(0));
    }

    /** Under the older rules, a result that has no room is still taken, so that its worker comes free. It may then be forgotten. */
    private WorkItem withHoldIfItFits(WorkItem item) {
        boolean losesHold =
                item.isOfSweep() && item.timeline().holdMillis() > 0 && !sweeps.keepsHold(item, item.outcome().length);
        return losesHold ? item.with(item.timeline().withHoldMillis(0)) : item;
    }

    @Override
    public void count(WorkItem item, boolean isInput, int sign) {
        room.count(item, sign);
        if (!item.status().isFinished()) {
            return;
        }
        boolean adds = sign > 0;
        if (isInput || item.endNumber() == 0) {
            NavigableSet<WorkItem> items = isInput ? inputs : unnumbered;
            choose(adds, items::add, items::remove).accept(item);
        }
        if (item.endNumber() == 0) {
            return;
        }
        byNumber.compute(item.endNumber(), (number, before) -> adds ? item : null);
        if (item.holdMillis() > 0) {
            choose(adds, holds::add, holds::remove).accept(item);
        } else if (!isInput) {
            ForgettableWork items = forgettable(item.status() == Status.FAILED);
            choose(adds, items::add, items::remove).accept(item);
        }
    }

    private static Consumer<WorkItem> choose(boolean adds, Consumer<WorkItem> add, Consumer<WorkItem> remove) {
        return adds ? add : remove;
    }

    private ForgettableWork forgettable(boolean failed) {
        return failed ? failures : others;
    }

    @Override
    public Lane laneOf(WorkItem item) {
        if (item.holdMillis() == 0) {
            return Lane.NONE;
        }
        Reading reading = item.timeline().reading();
        boolean first = room.governs(item) && (table.isInput(item.id()) || reading.isAwaited());
        if (reading.isByDefault() && !item.isOfSweep()) {
            return new Lane(new LaneKey(Optional.empty(), false, OptionalInt.of(item.priority()), first), false);
        }
        String sweep = item.isOfSweep() ? item.sweep() : UncollectedResults.sweep(item.id());
        return new Lane(new LaneKey(Optional.of(sweep), item.isOfSweep(), OptionalInt.empty(), first), true);
    }

    @Override
    public boolean mayWithhold() {
        return holds.mayWithhold();
    }

    @Override
    public boolean isBehind(WorkItem pending) {
        return holds.isBehind(pending);
    }

    @Override
    public boolean isBehind(String sweep) {
        return table.rules().keepsResults() ? room.isBehind(sweep) : sweeps.isBehind(sweep);
    }

    @Override
    public boolean isNeeded(WorkItem pending) {
        return holds.isAwaited(pending);
    }

    @Override
    public Iterator<WorkItem> endedAfter(long number) {
        return byNumber.tailMap(number, false).values().iterator();
    }

    @Override
    public boolean hasEndNumber(long number) {
        return byNumber.containsKey(number);
    }

    @Override
    public List<WorkItem> held() {
        return holds.all();
    }

    @Override
    public Optional<WorkItem> nextHoldToEnd() {
        return holds.nextToExpire();
    }

    @Override
    public Optional<WorkItem> oldestForgettable(boolean failed) {
        return forgettable(failed).oldest();
    }

    @Override
    public void requireRoomFor(Command command, long now) {
        if (command instanceof Command.CompleteWork by) {
            table.inHeap(by.id()).ifPresent(item -> requireRoom(item, by.result().length));
            reporting(by.id(), by.node(), by.attempt(), Set.of(Status.RUNNING), now)
                    .ifPresent(item -> admission.require(item, item.completed(by.result(), now), now));
        } else if (command instanceof Command.FailWork by) {
            table.inHeap(by.id())
                    .filter(item -> !by.retry() || item.attempts() >= item.maxAttempts())
                    .ifPresent(item -> requireRoom(item, by.error().length));
            reporting(by.id(), by.node(), by.attempt(), Set.of(Status.CLAIMED, Status.RUNNING), now)
                    .ifPresent(item -> admission.require(item, WorkQueue.released(item, by, by.error(), now), now));
        }
    }

    /** Any refusal but that for room is left to the report itself. */
    private Optional<WorkItem> reporting(String id, String node, OptionalInt attempt, Set<Status> from, long now) {
        try {
            return table.rules().keepsResults()
                    ? Optional.of(queue.heldBy(id, node, attempt, "reported", from, now))
                    : Optional.empty();
        } catch (Refused notItsOwn) {
            return Optional.empty();
        }
    }

    private void requireRoom(WorkItem item, long bytes) {
        if (!item.status().isHeld() || room.governs(item)) {
            return;
        }
        boolean lacksRoom = item.isOfSweep()
                ? sweeps.mustWait(item, bytes)
                : !holds.withoutRecord.hasRoomFor(item, bytes, hasAwaited(item.type()));
        if (lacksRoom) {
            throw new Refused(
                    Answer.Code.LIMIT_EXCEEDED,
                    "There is no space for the result of work " + item.id() + " until earlier results have been"
                            + " acknowledged. Keep sending heartbeats, and report it again.",
                    Map.of("work_id", item.id(), "reason", "uncollected", "retry", "later"));
        }
    }

    /** Whether a submitter that is behind waits for a claimable item of this type. */
    private boolean hasAwaited(String type) {
        return mayWithhold() && table.lanes.headsOf(type).stream().anyMatch(head -> isBehind(head) && isNeeded(head));
    }

    @Override
    public boolean mayHoldAgain(WorkSummary ended) {
        return sweeps.mayHoldAgain((WorkItem) ended);
    }

    @Override
    public void setTime(long now) {
        sweeps.advance(now);
    }

    @Override
    public void advance(long now) {

        for (Optional<WorkItem> due = room.noLongerAwaited(now); due.isPresent(); due = room.noLongerAwaited(now)) {
            table.put(due.get().with(due.get().timeline().reading().withAwaitedUntilMillis(0)));
        }
        while (isDue(now)) {
            table.remove(unnumbered.first());
        }
    }

    @Override
    public boolean isDue(long now) {
        return unnumbered.size() > WorkIndex.KEPT_ITEMS
                || (!unnumbered.isEmpty() && unnumbered.first().changedMillis() + WorkIndex.KEPT_MILLIS <= now);
    }

    @Override
    public Optional<WorkItem> nextToForget() {
        if (!table.rules().recordsHistory()) {
            return unnumbered.stream().findFirst();
        }
        long least = Math.min(LEAST_FOR_RESULTS, (others.bytes() + failures.bytes()) / 2);
        return others.bytes() > least ? others.oldestOfLargestGroup() : failures.oldestOfLargestGroup();
    }

    @Override
    public Optional<WorkItem> oldestInput() {
        return inputs.stream().findFirst();
    }

    @Override
    public String describeLargestType() {
        return room.describeLargestType();
    }
}
