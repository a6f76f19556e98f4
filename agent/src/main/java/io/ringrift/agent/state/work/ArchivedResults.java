package io.ringrift.agent.state.work;

import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.TableReader;
import io.ringrift.agent.state.finished.FinishedIndex;
import io.ringrift.agent.state.finished.FinishedItem;
import io.ringrift.agent.state.finished.FinishedRows;
import io.ringrift.agent.state.finished.IncomingWork;
import io.ringrift.agent.state.finished.ItemGroups;
import io.ringrift.agent.state.model.ResultGroup;
import io.ringrift.agent.state.model.RoomCommands;
import io.ringrift.agent.state.model.Sweep;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.model.WorkLease;
import io.ringrift.agent.state.model.tagged.CommandSchemas;
import io.ringrift.agent.state.timeline.Reading;
import io.ringrift.agent.state.timeline.Retention;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps finished work on the disk, and carries out what the leader has decided about its room. It has no threshold of
 * its own, because stored logs would need that for ever.
 */
public final class ArchivedResults implements ResultRules {
    private final WorkTable table;
    private final FinishedIndex finished;
    private RoomCommands.Limit limit = RoomCommands.Limit.UNKNOWN;
    private RoomCommands.Withhold withhold = RoomCommands.Withhold.NOTHING;
    private Set<ResultGroup> waiting = Set.of();
    private IncomingWork incoming = new IncomingWork();

    private record LaneKey(ResultGroup group, boolean isExcepted) {}

    ArchivedResults(WorkTable table) {
        this.table = table;
        this.finished = table.finished;
    }

    /** For reading only. */
    public FinishedIndex index() {
        return finished;
    }

    public RoomCommands.Limit limit() {
        return limit;
    }

    public RoomCommands.Withhold withheld() {
        return withhold;
    }

    /** The ids of the unfinished items that have this one as an input. */
    public Set<String> dependantsOf(String id) {
        return table.readersOf(id);
    }

    public void limit(RoomCommands.Limit next) {
        limit = next;
    }

    public void forget(RoomCommands.Forget by, long now) {
        for (long number : by.endNumbers()) {
            finished.withEndNumber(number)
                    .filter(item -> item.holdMillis() == 0 && !table.isKept(item))
                    .ifPresent(item -> {
                        table.forget(item, now);
                        table.observer.forgottenEarly(item.type());
                    });
        }
    }

    /** Takes the supplied row in place of this voter's own. Only the place of the row changes. */
    public void supply(RoomCommands.SupplyRow command) {
        table.supplied
                .add(command)
                .ifPresent(row -> finished.withEndNumber(row.endNumber())
                        .filter(item -> item.hasRow(row))
                        .ifPresent(item -> move(item, table.archive.add(row))));
    }

    private void move(FinishedItem item, FinishedItem copy) {
        finished.remove(item, table.isKept(item));
        finished.add(item.withBatch(copy.batch()).withKey(copy.key()), table.isKept(item));
    }

    /** Call it after each request other than a supplied row. */
    public void endOfRequest() {
        table.supplied.endOfRequest();
    }

    public void withhold(RoomCommands.Withhold next) {
        Set<String> moved = new TreeSet<>(withhold.except());
        moved.addAll(next.except());
        // The claims that wait for these types may now get an item.
        (withhold.all() ? table.index.types().stream() : waiting.stream().map(ResultGroup::type))
                .forEach(table.index.changedTypes::add);
        table.relink(moved, () -> {
            withhold = next;
            waiting = Set.copyOf(next.groups());
        });
    }

    /** An empty lease is left out of a row only if it is the shared one, and every voter must write the same bytes. */
    @Override
    public WorkItem beforeStoring(WorkItem changed, boolean ends) {
        return withCurrentHold(changed.lease().isNone() ? changed.with(WorkLease.NONE) : changed, ends);
    }

    /** Only the results of a sweep have a default hold. It lasts for as long as they would stay without one, at least. */
    private WorkItem withCurrentHold(WorkItem item, boolean ends) {
        Reading reading = item.timeline().reading();
        if (reading.equals(Reading.NONE)) {
            return item;
        }
        boolean isFinished = item.status().isFinished();
        // A single result that ended under the earlier rules keeps the hold that it was promised.
        if (reading.isByDefault() && !item.isOfSweep() && !isFinished) {
            return item.with(item.timeline().withHoldMillis(0)).with(Reading.NONE);
        }
        WorkItem current = item.with(Reading.forUpTo(reading.untilReadMillis()));
        if (!ends || !reading.isByDefault() || item.holdMillis() == 0) {
            return current;
        }
        Retention retention = table.ended.retention;
        long stays = retention.isDeferred() ? 0 : retention.of(item.status() == Status.FAILED);
        return current.with(
                current.timeline().withHoldMillis(item.isWorthHolding() ? Math.max(item.holdMillis(), stays) : 0));
    }

    @Override
    public Lane laneOf(WorkItem pending) {
        return groupOf(pending)
                .map(group -> new Lane(
                        new LaneKey(group, withhold.except().contains(pending.id())),
                        !group.prefix().isEmpty()))
                .orElse(Lane.NONE);
    }

    @Override
    public boolean mayWithhold() {
        return withhold.all() || !waiting.isEmpty();
    }

    @Override
    public boolean isBehind(WorkItem pending) {
        return mayWithhold() && groupOf(pending).filter(this::waits).isPresent();
    }

    @Override
    public boolean isBehind(String sweep) {
        return table.sweeps
                .find(sweep)
                .filter(found -> table.sweeps.usage(sweep).hasHolds())
                .map(found -> waits(new ResultGroup(found.type(), Sweep.idPrefix(sweep), false)))
                .orElse(false);
    }

    /** A reader that goes in order frees nothing until it has the results before those that are held. */
    @Override
    public boolean isNeeded(WorkItem pending) {
        if (withhold.except().contains(pending.id())) {
            return true;
        }
        ResultGroup group = groupOf(pending).orElseThrow();
        ItemGroups.Group held = finished.pinned.all().get(group);
        return !withhold.all() && !group.inputs() && (held == null || group.compare(pending, held.first()) < 0);
    }

    public Optional<ResultGroup> groupOf(WorkItem pending) {
        return ResultGroup.of(pending, table.isInput(pending.id()));
    }

    private boolean waits(ResultGroup group) {
        return withhold.all() || waiting.contains(group);
    }

    @Override
    public Iterator<FinishedItem> endedAfter(long number) {
        return finished.endedAfter(number);
    }

    @Override
    public boolean hasEndNumber(long number) {
        return finished.withEndNumber(number).isPresent();
    }

    @Override
    public List<FinishedItem> held() {
        return finished.held();
    }

    @Override
    public Optional<FinishedItem> nextHoldToEnd() {
        return finished.nextHoldToEnd();
    }

    @Override
    public Optional<FinishedItem> oldestForgettable(boolean failed) {
        return finished.oldestForgettable(failed);
    }

    /** The finished items of a restore that is under way. */
    public IncomingWork incoming() {
        return incoming;
    }

    /** Returns what has come, and begins anew. */
    public IncomingWork takeIncoming() {
        IncomingWork taken = incoming;
        incoming = new IncomingWork();
        return taken;
    }

    /** Adds the finished items of a backup. One that was tampered with may have an id or a number twice. */
    public void adopt(IncomingWork restored) {
        for (FinishedItem item : restored.items()) {
            if (table.summary(item.id()).isEmpty() && !hasEndNumber(item.endNumber())) {
                table.add(item);
            }
        }
    }

    /** The items whose rows a snapshot needs. */
    public List<FinishedItem> stored() {
        List<FinishedItem> all = finished.all();
        all.addAll(incoming.items());
        return all;
    }

    public void write(Encoder out, Encoder.Each<FinishedItem> row) throws IOException {
        CommandSchemas.LIMIT.codec().write(out, limit);
        CommandSchemas.WITHHOLD.codec().write(out, withhold);
        out.many(finished.all(), row);
        incoming.write(out, row);
    }

    public List<TableReader> rows() {
        FinishedRows rows = new FinishedRows(table.archive);
        return List.of(
                new TableReader(
                        in -> {
                            limit = CommandSchemas.LIMIT.codec().read(in);
                            withhold(CommandSchemas.WITHHOLD.codec().read(in));
                        },
                        in -> table.add(rows.read(in))),
                incoming.rows(rows));
    }
}
