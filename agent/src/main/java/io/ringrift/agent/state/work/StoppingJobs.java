package io.ringrift.agent.state.work;

import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.TableReader;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.RecentChanges;
import io.ringrift.agent.state.model.WorkItem;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * The jobs that have timed out, but still run until their worker hears of it. Each keeps its place in its type's limit
 * until the worker reports, or for one heartbeat period.
 */
final class StoppingJobs {
    private final RecentChanges changedTypes;
    private final NavigableSet<Job> byExpiry = new TreeSet<>(
            Comparator.comparingLong(Job::untilMillis).thenComparing(Job::id).thenComparingInt(Job::attempt));
    private final Map<String, Long> counts = new HashMap<>();

    private record Job(String id, int attempt, String type, long untilMillis) {}

    StoppingJobs(RecentChanges changedTypes) {
        this.changedTypes = changedTypes;
    }

    void add(WorkItem held, long now) {
        add(new Job(held.id(), held.attempt(), held.type(), now + held.heartbeatMillis()));
    }

    /** The worker has reported the end of this attempt, even if the report is refused as stale. */
    void stopped(String id, OptionalInt attempt) {
        if (!byExpiry.isEmpty()) {
            byExpiry.stream()
                    .filter(job -> job.id().equals(id) && attempt.equals(OptionalInt.of(job.attempt())))
                    .findFirst()
                    .ifPresent(this::remove);
        }
    }

    /** Empty for a report that the job sends while it runs. */
    static OptionalInt attemptEndedBy(Command report) {
        return switch (report) {
            case Command.CompleteWork end -> end.attempt();
            case Command.FailWork end -> end.attempt();
            case Command.InterruptWork end -> OptionalInt.of(end.attempt());
            case QueueCommands.Postpone end -> OptionalInt.of(end.attempt());
            default -> OptionalInt.empty();
        };
    }

    long count(String type) {
        return counts.getOrDefault(type, 0L);
    }

    void advance(long now) {
        while (!byExpiry.isEmpty() && byExpiry.first().untilMillis() <= now) {
            remove(byExpiry.first());
        }
    }

    OptionalLong nextDeadline() {
        return byExpiry.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(byExpiry.first().untilMillis());
    }

    void write(Encoder out, boolean wanted) throws IOException {
        out.many(
                wanted ? byExpiry : List.<Job>of(),
                (to, job) ->
                        to.text(job.id()).number(job.attempt()).text(job.type()).number(job.untilMillis()));
    }

    TableReader rows() {
        return new TableReader(
                in -> {}, in -> add(new Job(in.text(), in.number(Integer.MAX_VALUE), in.text(), in.number())));
    }

    private void add(Job job) {
        if (byExpiry.add(job)) {
            counts.merge(job.type(), 1L, Long::sum);
        }
    }

    private void remove(Job job) {
        byExpiry.remove(job);
        counts.computeIfPresent(job.type(), (type, count) -> count > 1 ? count - 1 : null);
        changedTypes.add(job.type());
    }
}
