package io.ringrift.agent.state.dedup;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Answer.JobState;
import io.ringrift.agent.state.model.Job;
import io.ringrift.agent.state.model.KeyValue;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkSummary;
import io.ringrift.agent.state.tables.Tables;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Answers as they are remembered for retries: without the large documents in them, which the tables hold too. A repeat gets them from there; what was deleted,
 * forgotten or damaged since is missing in it.
 */
final class BriefAnswers {
    /** A smaller document costs less than what is around it. */
    private static final int SMALL = 256;

    private static final byte[] EMPTY = "{}".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NOTHING = "null".getBytes(StandardCharsets.US_ASCII);

    private BriefAnswers() {}

    static Answer brief(Answer answer) {
        return switch (answer) {
            case Answer.Value(var value) ->
                new Answer.Value(new KeyValue(value.key(), brief(value.value(), NOTHING), value.version()));
            case Answer.Added(var items) -> new Answer.Added(brief(items));
            case Answer.Claimed(var items, var checks) -> new Answer.Claimed(brief(items), checks);
            case Answer.Work(var item) -> new Answer.Work(brief(item));
            case Answer.Retried(var item, var ids, var count) -> new Answer.Retried(brief(item), ids, count);
            case JobState(var job, var orphaned) ->
                new JobState(job.with(brief(job.details(), EMPTY), brief(job.outcome(), NOTHING)), orphaned);
            default -> answer;
        };
    }

    /** The whole answer again. */
    static byte[] whole(byte[] remembered, Tables tables) {
        try {
            return switch (Answer.decode(remembered)) {
                case Answer.Added(var items) -> new Answer.Added(whole(items, tables)).encode();
                case Answer.Claimed(var items, var checks) -> new Answer.Claimed(whole(items, tables), checks).encode();
                case Answer.Work(var item) -> new Answer.Work(whole(item, tables)).encode();
                case Answer.Retried(var item, var ids, var count) ->
                    new Answer.Retried(whole(item, tables), ids, count).encode();
                case JobState(var job, var orphaned) -> new JobState(whole(job, tables), orphaned).encode();
                default -> remembered;
            };
        } catch (IOException unreadable) {
            return remembered;
        }
    }

    private static List<WorkItem> brief(List<WorkItem> items) {
        return items.stream().map(BriefAnswers::brief).toList();
    }

    private static WorkItem brief(WorkItem item) {
        return item.with(brief(item.config(), EMPTY), brief(item.outcome(), NOTHING));
    }

    private static byte[] brief(byte[] document, byte[] otherwise) {
        return document.length <= SMALL ? document : otherwise;
    }

    private static List<WorkItem> whole(List<WorkItem> items, Tables tables) {
        return items.stream().map(item -> whole(item, tables)).toList();
    }

    private static WorkItem whole(WorkItem item, Tables tables) {
        Optional<WorkSummary> same = tables.work.find(item.id()).filter(found -> found.sequence() == item.sequence());
        boolean isUnchanged = same.filter(found -> found.status() == item.status()
                        && found.attempt() == item.attempt()
                        && found.changedMillis() == item.changedMillis())
                .isPresent();
        Optional<WorkItem> present = same.flatMap(found -> tables.work.readForAnswer(found, isUnchanged));
        return item.with(
                or(item.config(), EMPTY, present.map(WorkItem::config)),
                or(item.outcome(), NOTHING, isUnchanged ? present.map(WorkItem::outcome) : Optional.empty()));
    }

    private static Job whole(Job job, Tables tables) {
        Optional<Job> present =
                tables.jobs.find(job.id()).filter(found -> found.assignedMillis() == job.assignedMillis());
        Optional<Job> unchanged =
                present.filter(found -> found.status() == job.status() && found.changedMillis() == job.changedMillis());
        return job.with(
                or(job.details(), EMPTY, present.map(Job::details)),
                or(job.outcome(), NOTHING, unchanged.map(Job::outcome)));
    }

    private static byte[] or(byte[] remembered, byte[] stripped, Optional<byte[]> held) {
        return Arrays.equals(remembered, stripped) ? held.orElse(remembered) : remembered;
    }
}
