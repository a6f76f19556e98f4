package io.ringrift.agent.state.work.released;

import static io.ringrift.agent.state.work.released.ResultRoom.reading;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.work.AttemptRecorder;
import io.ringrift.agent.state.work.WorkErrors;
import io.ringrift.agent.state.work.WorkTable;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Deals with a result that has no room, before it is recorded. It waits at its worker, unless other work needs that
 * worker: then its item returns to the queue at no cost. An input cannot wait, because only its dependants would free
 * the room, so they fail.
 */
final class ResultAdmission {
    /** Running a job again is dear, so a reader gets this long to make room. */
    private static final long PATIENCE_MILLIS = 20_000;

    /** The same if the reader can make none before another item has run. */
    private static final long PATIENCE_IF_NEEDED_MILLIS = 2_000;

    private final WorkTable table;
    private final ResultRoom room;
    private final Budget budget;
    private final AttemptRecorder attempts;
    private final BooleanSupplier hasClaimable;

    ResultAdmission(
            WorkTable table, ResultRoom room, Budget budget, AttemptRecorder attempts, BooleanSupplier hasClaimable) {
        this.table = table;
        this.room = room;
        this.budget = budget;
        this.attempts = attempts;
        this.hasClaimable = hasClaimable;
    }

    /**
     * Unlike other refusals, these change the item: it remembers the result's size, or returns to the queue.
     *
     * @param ended what the report would make of {@code running}
     * @throws Refused if the report must not be recorded now
     */
    void require(WorkItem running, WorkItem ended, long now) {
        int bytes = ended.outcome().length;
        if (ended.status() == Status.COMPLETED && table.isInput(running.id())) {
            if (room.fitsAsInput(running, bytes)) {
                return;
            }
            failDependants(running, bytes, now);
        }
        if (!ended.status().isFinished()
                || !room.governs(running)
                || !ResultRoom.keepsHold(ended)
                || room.fits(running, bytes)) {
            return;
        }
        long since = reading(running).waitsAtWorker() ? reading(running).waitingSinceMillis() : now;
        WorkItem waiting =
                table.put(running.with(reading(running).withRefusedBytes(bytes).withWaitingSinceMillis(since)));
        if (mustReturn(waiting, now)) {
            attempts.returnForRoom(waiting, now);
            throw new Refused(
                    Answer.Code.STALE_ATTEMPT,
                    "There is no room for the result of work " + running.id() + ", and other work needs its worker."
                            + " It costs no attempt, and runs again when earlier results have been read.",
                    Map.of(
                            "work_id",
                            running.id(),
                            "reason",
                            "returned",
                            "attempt",
                            Integer.toString(running.attempt()),
                            "status",
                            WorkErrors.status(table.present(running.id()))));
        }
        throw noRoom(running);
    }

    private boolean mustReturn(WorkItem waiting, long now) {
        long waited = now - reading(waiting).waitingSinceMillis();
        long patience = room.needsWorker(waiting) ? PATIENCE_IF_NEEDED_MILLIS : PATIENCE_MILLIS;
        return waiting.lease().cancelled() || (waited >= patience && hasClaimable.getAsBoolean());
    }

    private void failDependants(WorkItem input, int bytes, long now) {
        byte[] error = WorkErrors.quoted("its inputs exceed the memory limit: the result of work " + input.id() + " ("
                + bytes + " bytes) does not fit into the replicated state of " + budget.limit() + " bytes. Store"
                + " large results elsewhere and return their address, or raise spec.agent.resources.limits.memory");
        for (String id : List.copyOf(table.index.dependents(input.id()))) {
            WorkItem dependant = table.present(id);
            if (!dependant.status().isFinished()) {
                attempts.store(dependant.failed(error, now), now);
            }
        }
    }

    private static Refused noRoom(WorkItem item) {
        return new Refused(
                Answer.Code.LIMIT_EXCEEDED,
                "The result of work " + item.id() + " " + whyItWaits(item)
                        + ". Keep sending heartbeats, and report it again.",
                Map.of("work_id", item.id(), "reason", "uncollected", "retry", "later"));
    }

    private static String whyItWaits(WorkItem item) {
        String selection = item.isOfSweep() ? "--sweep " + item.sweep() : "--type " + item.type();
        return "waits for room until earlier results have been read. Read them (ringrift work results --collect "
                + selection + "), give them up (ringrift work release " + selection
                + "), or give the agents more memory";
    }
}
