package io.ringrift.agent.state.tables;

import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.TableReader;
import io.ringrift.agent.state.finished.FinishedIndex;
import io.ringrift.agent.state.finished.FinishedItem;
import io.ringrift.agent.state.finished.Usage;
import io.ringrift.agent.state.jobs.JobTable;
import io.ringrift.agent.state.kv.KeyValues;
import io.ringrift.agent.state.locks.Locks;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Cordon;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.model.Job;
import io.ringrift.agent.state.model.RoomCommands;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.room.RoomPlanner;
import io.ringrift.agent.state.sweep.SweepTable;
import io.ringrift.agent.state.work.WorkQueue;
import io.ringrift.agent.state.work.released.HeapResults;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/** What users put into the replicated state: what a backup holds and a restore replaces. */
public final class Tables {
    private final Budget budget = new Budget();
    public final KeyValues keys = new KeyValues(budget);
    public final WorkQueue work = new WorkQueue(budget, HeapResults::new);
    public final JobTable jobs = new JobTable(budget);
    public final Locks locks = new Locks(budget);

    /** The lowest version of a snapshot that can hold all of them. @param withCordons false for a backup */
    public int version(boolean withCordons) {
        if (work.rules().recordsHistory()) {
            return withCordons ? work.version() : Math.min(work.version(), Formats.NEWEST_IN_HEAP);
        }
        if (work.types.hasRules() || !cordons(withCordons).isEmpty()) {
            return Formats.CORDONS;
        }
        return Math.max(work.version(), locks.isPlain() ? Formats.PLAIN : Formats.LEASES);
    }

    /** What reads each table into these empty ones, in the order of a snapshot of that version. */
    public List<TableReader> rows(int version) {
        RowFormat format = RowFormat.of(version);
        if (version >= Formats.SWEEPS) {
            work.retention.follow(Formats.firstKindReading(version));
        }
        List<TableReader> all = new ArrayList<>(List.of(
                keys.rows(format.keys()),
                work.rows(format.items()),
                jobs.rows(format.jobs()),
                locks.rows(format.locks())));
        if (version >= Formats.CORDONS) {
            all.addAll(List.of(work.types.rows(format.types()), work.cordons.rows(format.cordons())));
        }
        if (version >= Formats.SWEEPS) {
            all.addAll(work.retention.rows());
        }
        if (version >= Formats.TAGGED) {
            all.add(work.retention.sweepRows());
        }
        if (version >= Formats.ARCHIVE) {
            all.addAll(work.archived().rows());
        }
        return all;
    }

    public void write(
            Encoder out, int version, boolean withCordons, Encoder.Each<FinishedItem> finished, List<FinishedItem> lost)
            throws IOException {
        RowFormat format = RowFormat.of(version);
        keys.write(out, format.keys());
        work.write(out, format.items());
        jobs.write(out, format.jobs());
        locks.write(out, format.locks());
        if (version >= Formats.CORDONS) {
            work.types.write(out, format.types());
            out.many(cordons(withCordons), format.cordons()::write);
        }
        if (version >= Formats.SWEEPS) {
            work.retention.write(out, withCordons);
        }
        if (version >= Formats.TAGGED) {
            work.retention.writeSweeps(out, lost);
        }
        if (version >= Formats.ARCHIVE) {
            work.archived().write(out, finished);
        }
    }

    private Collection<Cordon> cordons(boolean wanted) {
        return wanted ? work.cordons.all() : List.of();
    }

    /** Versions, numbers and tokens go on where these ended, and the limit stays. */
    public void continueFrom(Tables before) {
        budget.limit(before.limit());
        keys.continueFrom(before.keys);
        work.continueFrom(before.work);
        locks.continueFrom(before.locks);
    }

    public void advance(long now) {
        locks.advance(now);
        work.advance(now);
        jobs.advance(now);
    }

    /** Does as entries of that kind say. */
    public void follow(int kind) {
        work.retention.follow(kind);
        budget.follow(work.rules(), kind);
    }

    /** Forgets what was finished first, until the rest has its room. */
    public void makeRoom(long now) {
        // Under the older rules a result is always taken, so kept ones could otherwise grow until the voters run out of
        // memory.
        while (budget.isOverrun() && work.retention.oldestKept().isPresent()) {
            work.retention.forget(work.retention.oldestKept().get(), now);
        }
        while (budget.makesRoom() && budget.isCrowded()) {
            Optional<WorkItem> item = work.retention.nextToForget();
            Optional<Job> job = jobs.oldestFinished();
            boolean isWork = item.isPresent()
                    && job.filter(other -> other.changedMillis() < item.get().changedMillis())
                            .isEmpty();
            if (isWork) {
                work.retention.forget(item.get(), now);
            } else if (job.isPresent()) {
                jobs.remove(job.get());
            } else {
                // The rest waits to be acknowledged.
                return;
            }
        }
    }

    public OptionalLong nextDeadline() {
        return LongStream.concat(work.nextDeadline().stream(), locks.nextDeadline().stream())
                .min();
    }

    /**
     * @param restoringBytes the pieces of a restore that is under way
     * @param ownRoom what this voter has for finished work
     */
    public StateUse use(long restoringBytes, RoomCommands.Limit ownRoom) {
        FinishedIndex index = work.archived().index();
        var finished = new StateUse.Finished(
                index.size(), index.usage().bytes(), finishedLimit().bytes(), ownRoom);
        return new StateUse(pinned(), budget.limit(), work.counts(), isUnused(), heapBytes(), restoringBytes, finished);
    }

    /** Whether nothing was ever written. Even restoring an empty backup ends this: it raises the counters. */
    public boolean isUnused() {
        return bytes() == 0 && !keys.wasUsed() && !work.wasUsed() && !locks.wasUsed() && !work.types.hasRules();
    }

    /** What everything that is not finished may take from now on. */
    public void limit(long bytes) {
        budget.limit(bytes);
    }

    public long limit() {
        return budget.limit();
    }

    public Usage finishedLimit() {
        return RoomPlanner.limit(work.archived().limit(), budget.limit(), pinned());
    }

    public long pinned() {
        return budget.unfinished() + budget.uncollected();
    }

    /** The limit counts {@link #bytes} alone, because the log's answers depend on it. */
    public long heapBytes() {
        return bytes()
                + work.archived().index().usage().indexBytes()
                + work.archived().incoming().indexBytes()
                + (long) work.typeCount() * WorkQueue.TYPE_BYTES
                + (long) work.sweepCount() * SweepTable.RECORD_BYTES;
    }

    public long bytes() {
        return budget.used();
    }
}
