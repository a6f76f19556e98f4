package io.ringrift.agent.state.work;

import io.ringrift.agent.state.finished.FinishedItem;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.QueueAnswers;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.timeline.Attempt;
import io.ringrift.agent.state.timeline.Attempt.Outcome;
import io.ringrift.agent.state.timeline.ErrorText;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Charges an attempt to the work of a pod that was evicted for its own limits. The worker sees only a SIGTERM and gives
 * its items back at no cost, so the report usually comes afterwards and corrects the history.
 */
final class Evictions {
    private static final int MAX_NAMED = 1_000;

    private final WorkTable table;
    private final AttemptRecorder attempts;

    Evictions(WorkTable table, AttemptRecorder attempts) {
        this.table = table;
        this.attempts = attempts;
    }

    Answer apply(QueueCommands.Evict by, long now) {
        List<String> ids = Stream.concat(
                        table.items().values().stream(), suspects(by).map(item -> table.read(item, false)))
                .filter(item -> isHeld(item, by) || affected(item, by).isPresent())
                .map(WorkItem::id)
                .toList();
        for (String id : ids) {
            WorkItem item = table.present(id);
            if (isHeld(item, by)) {
                attempts.fail(item, Outcome.EVICTED, by.reason(), now);
            } else {
                affected(item, by).ifPresent(attempt -> correct(item, attempt, by.reason(), now));
            }
        }
        return new QueueAnswers.Evicted(ids.stream().limit(MAX_NAMED).toList(), ids.size());
    }

    /** The finished items whose history the report may concern. */
    Stream<FinishedItem> suspects(QueueCommands.Evict by) {
        return table.finished
                .newestFirst()
                .filter(item -> item.mayHaveBeenEvicted() && item.changedMillis() >= by.sinceMillis());
    }

    private static boolean isHeld(WorkItem item, QueueCommands.Evict by) {
        return item.status().isHeld()
                && item.claimant().equals(Optional.of(by.node()))
                && item.changedMillis() <= by.untilMillis();
    }

    /** Only the node's latest attempt counts. Once that is marked as evicted, a repeated report finds nothing. */
    private static Optional<Attempt> affected(WorkItem item, QueueCommands.Evict by) {
        for (Attempt attempt : item.timeline().attempts().reversed()) {
            if (attempt.node().equals(by.node()) && attempt.startedMillis() <= by.untilMillis()) {
                return Optional.of(attempt)
                        .filter(last -> last.endedMillis() >= by.sinceMillis()
                                && last.outcome().mayBeEviction());
            }
        }
        return Optional.empty();
    }

    private void correct(WorkItem before, Attempt attempt, String reason, long now) {
        Attempt evicted = attempt.with(Outcome.EVICTED, ErrorText.cut(reason));
        List<Attempt> history = before.timeline().attempts().stream()
                .map(one -> one.equals(attempt) ? evicted : one)
                .toList();
        WorkItem item = before.with(before.timeline().withAttempts(history));
        boolean showsError = item.status() != Status.COMPLETED && !item.lease().delivered();
        if (showsError && attempt.equals(before.timeline().last().orElseThrow())) {
            item = item.with(item.config(), WorkErrors.quoted(reason));
        }
        // A manual retry in the meantime has reset the counts.
        boolean wasFree = attempt.outcome().isFree()
                && item.lease().history().interruptions() > 0
                && item.lease().untaken() > 0;
        if (wasFree && !item.status().isFinished()) {
            table.observer.attemptEnded(
                    charge(item.charged(), reason, now),
                    Outcome.EVICTED,
                    attempt.endedMillis() - attempt.startedMillis());
        } else {
            table.put(item);
        }
    }

    /** An item that is always claimed again before the report comes would otherwise never fail. */
    private WorkItem charge(WorkItem item, String reason, long now) {
        boolean held = item.status().isHeld();
        if (item.attempts() - (held ? 1 : 0) < item.maxAttempts()
                || item.lease().cancelled()) {
            return table.put(item);
        }
        byte[] error = WorkErrors.quoted(reason);
        return held
                ? attempts.end(item, item.untaken(now).failed(error, now), Outcome.CANCELLED, "", now)
                : attempts.store(item.failed(error, now), now);
    }
}
