package io.ringrift.agent.api.state;

import io.ringrift.agent.http.message.JsonBytes;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Sweep;
import io.ringrift.agent.state.model.SweepCommands;
import io.ringrift.agent.state.model.WorkItem.Status;
import java.util.Optional;

/** Writes the records of sweeps as the JSON that clients see. */
final class SweepDocuments {
    private SweepDocuments() {}

    static void write(JsonBytes to, Answer.SweepAnswer answer) {
        switch (answer) {
            case SweepCommands.Progress progress -> sweep(to, progress);
            case SweepCommands.Submitted(var progress, var receipts) ->
                to.objectOrNull("sweep", Optional.of(progress), SweepDocuments::sweep)
                        .many("items", receipts, WorkDocuments::receipt);
            case SweepCommands.Found(var sweeps, var more) ->
                to.many("sweeps", sweeps, SweepDocuments::sweep).number("more", more);
        }
    }

    private static void sweep(JsonBytes to, SweepCommands.Progress progress) {
        Sweep sweep = progress.sweep();
        Sweep.Gone gone = sweep.gone();
        to.text("name", sweep.name())
                .text("work_type", sweep.type())
                .objectOrNull(
                        "options", Optional.of(sweep.options().byName()), (each, all) -> all.forEach(each::number))
                .numberOrNull("size", sweep.size())
                .number("submitted", progress.submitted())
                .flag(
                        "submission_complete",
                        progress.submitted() >= sweep.size().orElse(Long.MAX_VALUE))
                .numberOrNull("lowest_number", sweep.lowest())
                .numberOrNull("highest_number", sweep.highest())
                .textOrNull("digest", unlessEmpty(sweep.digest()))
                .number("pending", progress.count(Status.PENDING))
                .number("running", progress.count(Status.CLAIMED) + progress.count(Status.RUNNING))
                .number("completed", progress.count(Status.COMPLETED) + gone.completed())
                .number("failed", progress.count(Status.FAILED) + gone.failed())
                .number("cancelled", progress.count(Status.CANCELLED) + gone.cancelled())
                .number("deleted", gone.deleted())
                .objectOrNull("forgotten", Optional.of(gone), SweepDocuments::forgotten)
                .number("held", progress.held())
                .number("bytes", progress.bytes())
                .number("pinned_bytes", progress.pinnedBytes())
                .flag("reading", progress.reading())
                .flag("behind", progress.behind())
                .number("failed_attempts", sweep.failures().attempts())
                .objectOrNull(
                        "last_error",
                        Optional.of(sweep.failures()).filter(failures -> failures.attempts() > 0),
                        (each, latest) -> each.text("work_id", latest.workId()).text("error", latest.error()))
                .textOrNull("submitted_by", unlessEmpty(sweep.submitter()))
                .text("created_at", StateDocuments.time(sweep.createdMillis()))
                .text("changed_at", StateDocuments.time(sweep.changedMillis()));
    }

    private static void forgotten(JsonBytes to, Sweep.Gone gone) {
        to.number("completed", gone.completed()).number("failed", gone.failed()).number("cancelled", gone.cancelled());
    }

    private static Optional<String> unlessEmpty(String text) {
        return Optional.of(text).filter(any -> !any.isEmpty());
    }
}
