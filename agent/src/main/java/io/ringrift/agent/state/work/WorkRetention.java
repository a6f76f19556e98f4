package io.ringrift.agent.state.work;

import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.TableReader;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.model.Sweep;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.model.released.UncollectedResults;
import io.ringrift.agent.state.model.tagged.RowSchemas;
import io.ringrift.agent.state.timeline.Retention;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides when finished work is forgotten, under the rules from before the upgrade or from after it. */
public final class WorkRetention {
    /** Bounds the work of one entry if a shorter retention ends many items at once. */
    private static final int MAX_EXPIRED = 2_000;

    /** However many failures there are, the latest results keep this much, so that their readers find them. */
    private static final long LEAST_FOR_RESULTS = 2L << 20;

    private static final long LARGEST_RESULT = 1L << 20;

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

    /** The item to forget if space is short. */
    public Optional<WorkItem> nextToForget() {
        if (!table.rules.recordsHistory()) {
            return table.index.oldestFinished();
        }
        long least = Math.min(LEAST_FOR_RESULTS, (ended.others.bytes() + ended.failures.bytes()) / 2);
        return ended.others.bytes() > least
                ? ended.others.oldestOfLargestGroup()
                : ended.failures.oldestOfLargestGroup();
    }

    /** The oldest of the results that are kept for dependants. */
    public Optional<WorkItem> oldestKept() {
        return table.index.oldestKept();
    }

    public void forget(WorkItem item, long now) {
        table.forget(item, now);
    }

    /** Refuses a report that would end an item with a hold, if the uncollected results leave no space for it. */
    void requireRoomFor(Command command) {
        if (command instanceof Command.CompleteWork by) {
            requireRoom(table.find(by.id()), by.result().length);
        } else if (command instanceof Command.FailWork by) {
            requireRoom(
                    table.find(by.id()).filter(item -> !by.retry() || item.attempts() >= item.maxAttempts()),
                    by.error().length);
        }
    }

    /**
     * The leader's refusal of a large result, before the log. It is stricter than the log, because it keeps room for the
     * earlier results of the sweep: a submitter that collects in order frees nothing until it has those.
     *
     * @param proposedBytes the results that are on their way through the log
     */
    public Optional<Answer> earlyRefusal(String id, String node, int bytes, long proposedBytes) {
        return table.find(id)
                .filter(item -> item.claimant().equals(Optional.of(node)))
                .filter(item -> lacksRoom(
                        item,
                        item.isOfSweep() ? bytes : bytes + keptForEarlier(item, bytes, proposedBytes),
                        proposedBytes))
                .map(item -> noRoom(item).answer());
    }

    private long keptForEarlier(WorkItem item, int bytes, long proposedBytes) {
        if (item.timeline().holdMillis() == 0) {
            return 0;
        }
        String sweep = UncollectedResults.sweep(item.id());
        long earlier = table.index.held().stream()
                .filter(other -> other.timeline().holdMillis() > 0
                        && UncollectedResults.BY_INDEX.compare(other, item) < 0
                        && UncollectedResults.sweep(other.id()).equals(sweep))
                .count();
        long expected = ended.uncollected.isBehind(item) ? earlier * bytes : 0;
        return earlier == 0 ? 0 : proposedBytes + Math.max(LARGEST_RESULT, expected);
    }

    private void requireRoom(Optional<WorkItem> ending, int bytes) {
        ending.filter(item -> lacksRoom(item, bytes, 0)).ifPresent(item -> {
            throw noRoom(item);
        });
    }

    private boolean lacksRoom(WorkItem item, long bytes, long proposedBytes) {
        if (!item.status().isHeld() || table.space.results.governs(item)) {
            return false;
        }
        return item.isOfSweep()
                ? table.space.sweeps.mustWait(item, bytes, proposedBytes)
                : !ended.uncollected.withoutRecord.hasRoomFor(item, bytes, table.lanes.hasAwaited(item.type()));
    }

    private static Refused noRoom(WorkItem item) {
        return new Refused(
                Answer.Code.LIMIT_EXCEEDED,
                "There is no space for the result of work " + item.id() + " until earlier results have been"
                        + " acknowledged. Keep sending heartbeats, and report it again.",
                Map.of("work_id", item.id(), "reason", "uncollected", "retry", "later"));
    }

    /** When the next hold or retention ends. */
    public OptionalLong nextDeadline() {
        return Stream.of(
                        ended.uncollected.nextToExpire().map(Holds::expiresMillis),
                        ended.others.oldest().map(this::expiresMillis),
                        ended.failures.oldest().map(this::expiresMillis),
                        table.sweeps.oldestEmpty().map(this::expiresMillis))
                .flatMap(Optional::stream)
                .mapToLong(Long::longValue)
                .min();
    }

    void advance(long now) {
        for (Optional<WorkItem> old = table.index.forgettable(now);
                old.isPresent();
                old = table.index.forgettable(now)) {
            table.remove(old.get());
        }
        int left = MAX_EXPIRED;
        while (left > 0 && expireOne(now)) {
            left--;
        }
    }

    private boolean expireOne(long now) {
        Optional<WorkItem> abandoned =
                ended.uncollected.nextToExpire().filter(item -> Holds.expiresMillis(item) <= now);
        if (abandoned.isPresent()) {
            table.put(abandoned.get().with(abandoned.get().timeline().withHoldMillis(0)));
            return true;
        }
        Optional<Sweep> unused = table.sweeps.oldestEmpty().filter(sweep -> expiresMillis(sweep) <= now);
        if (unused.isPresent()) {
            table.sweeps.remove(unused.get().name());
            return true;
        }
        Predicate<WorkItem> expired = item -> expiresMillis(item) <= now;
        Optional<WorkItem> old = ended.others
                .oldest()
                .filter(expired)
                .or(() -> ended.failures.oldest().filter(expired));
        old.ifPresent(item -> table.forget(item, now));
        return old.isPresent();
    }

    private long expiresMillis(Sweep sweep) {
        return sweep.changedMillis() + Math.max(ended.retention.completedMillis(), ended.retention.failedMillis());
    }

    private long expiresMillis(WorkItem item) {
        Retention retention = ended.retention;
        return item.changedMillis()
                + (item.status() == Status.FAILED ? retention.failedMillis() : retention.completedMillis());
    }

    /** The rules and the retention belong to the running cluster, so a restore keeps them. */
    void continueFrom(WorkRetention before) {
        ended.continueFrom(before.ended);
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

    public void writeSweeps(Encoder out) throws IOException {
        RowSchemas.SWEEP_LIMITS.codec().write(out, table.rules.sweeps());
        out.many(table.sweeps.all(), RowSchemas.SWEEP.codec()::write);
    }

    public TableReader sweepRows() {
        return new TableReader(
                in -> table.rules =
                        table.rules.with(RowSchemas.SWEEP_LIMITS.codec().read(in)),
                in -> table.sweeps.put(RowSchemas.SWEEP.codec().read(in)));
    }
}
