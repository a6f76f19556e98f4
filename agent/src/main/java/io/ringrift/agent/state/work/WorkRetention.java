package io.ringrift.agent.state.work;

import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.TableReader;
import io.ringrift.agent.state.finished.FinishedItem;
import io.ringrift.agent.state.model.Sweep;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.model.WorkSummary;
import io.ringrift.agent.state.model.tagged.RowSchemas;
import io.ringrift.agent.state.timeline.Retention;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Ends holds, and forgets finished work and empty sweeps, when their time is over. */
public final class WorkRetention {
    /** Bounds the work of one entry if a shorter retention ends many items at once. */
    private static final int MAX_EXPIRED = 2_000;

    private final WorkTable table;
    private final EndedWork ended;
    private final StoppingJobs stopping;

    WorkRetention(WorkTable table, StoppingJobs stopping) {
        this.table = table;
        this.ended = table.ended;
        this.stopping = stopping;
    }

    public void follow(int kind) {
        table.follow(kind);
    }

    public void downgradeTo(int kind) {
        table.downgradeTo(kind);
        if (!table.rules.recordsHistory()) {
            stopping.advance(Long.MAX_VALUE);
        }
    }

    public Retention present() {
        return ended.retention;
    }

    /** The item to forget if the heap is crowded. */
    public Optional<WorkItem> nextToForget() {
        return table.results().nextToForget();
    }

    /** The oldest of the results that are kept for dependants. */
    public Optional<WorkItem> oldestKept() {
        return table.results().oldestInput();
    }

    public void forget(WorkItem item, long now) {
        table.forget(item, now);
    }

    /** When the next hold or retention ends. */
    public OptionalLong nextDeadline() {
        return Stream.of(
                        table.results().nextHoldToEnd().map(WorkRetention::endOfHold),
                        oldest(false).map(this::expiresMillis),
                        oldest(true).map(this::expiresMillis),
                        table.sweeps.oldestEmpty().map(this::expiresMillis))
                .flatMap(Optional::stream)
                .mapToLong(Long::longValue)
                .min();
    }

    void advance(long now) {

        int left = MAX_EXPIRED;
        while (left > 0 && expireOne(now)) {
            left--;
        }
    }

    private boolean expireOne(long now) {
        Optional<? extends WorkSummary> abandoned =
                table.results().nextHoldToEnd().filter(item -> endOfHold(item) <= now);
        if (abandoned.isPresent()) {
            table.hold(abandoned.get(), 0, false);
            return true;
        }
        Optional<Sweep> unused = table.sweeps.oldestEmpty().filter(sweep -> expiresMillis(sweep) <= now);
        if (unused.isPresent()) {
            table.sweeps.remove(unused.get().name());
            return true;
        }
        Predicate<WorkSummary> expired = item -> expiresMillis(item) <= now;
        Optional<WorkSummary> old =
                oldest(false).filter(expired).or(() -> oldest(true).filter(expired));
        old.ifPresent(item -> table.forget(item, now));
        return old.isPresent();
    }

    private long expiresMillis(Sweep sweep) {
        return sweep.changedMillis() + Math.max(ended.retention.completedMillis(), ended.retention.failedMillis());
    }

    private long expiresMillis(WorkSummary item) {
        return item.changedMillis() + ended.retention.of(item.status() == Status.FAILED);
    }

    private static long endOfHold(WorkSummary item) {
        return item.changedMillis() + item.holdMillis();
    }

    private Optional<WorkSummary> oldest(boolean failed) {
        return table.results().oldestForgettable(failed).map(WorkSummary.class::cast);
    }

    /** The rules and the retention belong to the running cluster, so a restore keeps them. */
    void continueFrom(WorkRetention before) {
        ended.continueFrom(before.ended);
        table.archive = before.table.archive;
        table.archived.limit(before.table.archived.limit());
        follow(before.table.rules.kind());
    }

    /** @param withRunningJobs false for a backup */
    public void write(Encoder out, boolean withRunningJobs) throws IOException {
        ended.write(out);
        stopping.write(out, withRunningJobs);
    }

    public List<TableReader> rows() {
        return List.of(ended.rows(), stopping.rows());
    }

    /** @param lost the items that a backup lacks */
    public void writeSweeps(Encoder out, List<FinishedItem> lost) throws IOException {
        RowSchemas.SWEEP_LIMITS.codec().write(out, table.rules.sweeps());
        out.many(table.sweeps.afterDeleting(lost), RowSchemas.SWEEP.codec()::write);
    }

    public TableReader sweepRows() {
        return new TableReader(
                in -> table.rules =
                        table.rules.with(RowSchemas.SWEEP_LIMITS.codec().read(in)),
                in -> table.sweeps.put(RowSchemas.SWEEP.codec().read(in)));
    }
}
