package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.QueueAnswers;
import io.ringrift.agent.state.model.QueueAnswers.Explanation;
import io.ringrift.agent.state.model.QueueAnswers.Obstacle;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.SweepCommands;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.outside.OutsideWorkers;
import io.ringrift.agent.state.sweep.SweepSearch;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Hands each of the {@link QueueCommands} and {@link SweepCommands} to the class that carries it out. */
public final class QueueRequests {
    public final OutsideWorkers outside = new OutsideWorkers();
    public final WorkSearch search;
    public final NeededRows neededRows;

    private final WorkQueue queue;
    private final WorkTable table;
    private final Submissions submissions;
    private final RestingWorkers resting;
    private final Evictions evictions;
    private final BulkChanges bulk;

    private final SweepSearch sweeps;
    private final SweepSubmissions sweepSubmissions;

    QueueRequests(
            WorkQueue queue,
            WorkTable table,
            Submissions submissions,
            AttemptRecorder attempts,
            RestingWorkers resting) {
        this.queue = queue;
        this.table = table;
        this.submissions = submissions;
        this.resting = resting;
        this.evictions = new Evictions(table, attempts);
        this.sweeps = new SweepSearch(table.sweeps, table.space.sweeps);
        this.sweepSubmissions = new SweepSubmissions(table, submissions);
        this.bulk = new BulkChanges(queue, table, sweeps);
        this.neededRows = new NeededRows(table, bulk, evictions, sweepSubmissions);
        this.search = new WorkSearch(table, queue.types, sweeps);
    }

    public Answer apply(Command.QueueChange change, long now) {
        return switch (change) {
            case QueueCommands.Submit submit -> submissions.submit(submit, now);
            case QueueCommands.Postpone postpone -> queue.postpone(postpone, now);
            case QueueCommands.Evict evict -> evictions.apply(evict, now);
            case QueueCommands.Bulk many -> bulk.apply(many, now);
            case QueueCommands.Rest rest -> {
                resting.note(rest, now);
                yield new Answer.Done();
            }
            case QueueCommands.Heard(var node) -> {
                outside.heard(node, now);
                yield new Answer.Done();
            }
            case QueueCommands.Keep(var retention) -> {
                table.ended.retention = retention;
                yield new Answer.Done();
            }
            // These act on the entry as a whole.
            case QueueCommands.Upgrade _, QueueCommands.Downgrade _ -> new Answer.Done();
        };
    }

    public Answer apply(Command.OnSweeps command, long now) {
        return switch (command) {
            case SweepCommands.Submit submit -> sweepSubmissions.submit(submit, now);
            case SweepCommands.Get(var name, var scope) -> sweeps.get(name, scope, now);
            case SweepCommands.Search list -> sweeps.search(list, now);
            case SweepCommands.Heartbeat(var name, var scope) -> {
                table.sweeps.find(name).filter(scope::contains).ifPresent(sweep -> table.noteReader(name, now));
                yield sweeps.get(name, scope, now);
            }
        };
    }

    public Answer read(Command.QueueQuery query, long now) {
        return switch (query) {
            case QueueCommands.Search _, QueueCommands.ReadEnded _, QueueCommands.ReadAsWorker _ ->
                throw new IllegalArgumentException("a read of items has to be prepared");

            case QueueCommands.Count(var filter) -> search.count(filter, now);

            case QueueCommands.Explain(var ids) -> explain(ids, now);

            case QueueCommands.ListOutside() ->
                outside.list(queue.cordons.list(now).nodes(), queue.held(), now);
        };
    }

    /** It changes whenever the feed of ended items may have news. */
    public long endCounter() {
        return table.ended.counter();
    }

    private Answer explain(List<String> ids, long now) {
        Predicate<WorkItem> avoided = resting.avoided(now);
        return new QueueAnswers.Explained(ids.stream()
                .flatMap(id -> table.inHeap(id).filter(TypeIndex::isClaimable).stream())
                .flatMap(item -> obstacle(item, avoided).map(found -> new Explanation(item.id(), found)).stream())
                .toList());
    }

    private Optional<Obstacle> obstacle(WorkItem item, Predicate<WorkItem> avoided) {
        if (table.results().withholds(item)) {
            return Optional.of(Obstacle.UNCOLLECTED);
        }
        if (!queue.types.isOpen(item.type())) {
            return Optional.of(Obstacle.STOPPING);
        }
        return avoided.test(item) ? Optional.of(Obstacle.RESTING) : Optional.empty();
    }
}
