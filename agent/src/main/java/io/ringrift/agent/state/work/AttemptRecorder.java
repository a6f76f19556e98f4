package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.WorkHistory;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.timeline.Attempt;
import io.ringrift.agent.state.timeline.Attempt.Outcome;
import io.ringrift.agent.state.timeline.ErrorText;
import io.ringrift.agent.state.timeline.Timeline;
import java.util.stream.Stream;

/** Begins and ends attempts. After the upgrade it records each one in the item's history. */
public final class AttemptRecorder {
    /** After a restore, a worker without heartbeats has at least this long to report. */
    private static final long RESTORE_GRACE_MILLIS = 60_000;

    /**
     * A worker with a limited token has this long for its first report. Behind NAT or a proxy, the agent does not
     * notice that the answer to a claim has reached nobody.
     */
    private static final long CONFIRM_MILLIS = 60_000;

    private final WorkTable table;
    private final Dependencies dependencies;

    AttemptRecorder(WorkTable table, Dependencies dependencies) {
        this.table = table;
        this.dependencies = dependencies;
    }

    /** @param leaseMillis the lease of the limited token that claims; 0 for the cluster's credential */
    WorkItem claim(WorkItem pending, String node, long leaseMillis, long now) {
        WorkItem leased = pending.timeline().leaseMillis() == leaseMillis
                ? pending
                : pending.with(pending.timeline().withLeaseMillis(leaseMillis));
        WorkItem claimed = leased.claimed(node, now);
        if (leaseMillis > 0) {
            claimed = claimed.with(Status.CLAIMED, now, Math.min(claimed.deadlineMillis(), now + CONFIRM_MILLIS));
        }
        WorkItem item = table.put(startedAt(claimed, now));
        table.observer.claimed(item, Math.max(0, now - pending.changedMillis()));
        return item;
    }

    WorkItem start(WorkItem claimed, long now) {
        return table.put(startedAt(claimed.started(now), now));
    }

    /** Takes back a claim that no worker has started. It leaves no trace. */
    WorkItem undo(WorkItem claimed, long now) {
        long earlier = claimed.timeline().last().map(Attempt::startedMillis).orElse(0L);
        return store(startedAt(claimed.untaken(now), earlier), now);
    }

    /** @param resumable whether its worker may still be running it */
    WorkItem interrupt(WorkItem held, boolean resumable, long now) {
        if (held.lease().history().interruptions() >= WorkHistory.MAX_INTERRUPTIONS) {
            return fail(held, Outcome.FAILED, "interrupted more than " + WorkHistory.MAX_INTERRUPTIONS + " times", now);
        }
        Outcome outcome = held.timeline().restored() ? Outcome.RESTORED : Outcome.INTERRUPTED;
        return end(held, reported(held, true).interrupted(resumable, now), outcome, "", now);
    }

    WorkItem postpone(WorkItem held, QueueCommands.Postpone by, long now) {
        WorkItem back = held.untaken(now);
        boolean waits = by.delayMillis() > 0 && !back.status().isFinished();
        WorkItem after = waits ? back.with(back.lease().withNotBeforeMillis(now + by.delayMillis())) : back;
        return end(held, after, Outcome.POSTPONED, ErrorText.cut(by.reason()), now);
    }

    /** Gives back an item whose result had no room, under the rules of stored logs. It costs no attempt. */
    public void returnForRoom(WorkItem held, long now) {
        end(held, held.untaken(now), Outcome.POSTPONED, "its result had no room", now);
    }

    /** Ends a claim whose deadline has passed. Returns whether its job is known to be still running. */
    boolean expire(WorkItem held, long now) {
        if (held.timeline().reading().waitsAtWorker()) {
            returnForRoom(held, now);
            return false;
        }
        if (isUnconfirmed(held)) {
            interrupt(held, true, now);
            return false;
        }
        long heartbeat = held.heartbeatMillis();
        if (heartbeat > 0 && held.deadlineMillis() < held.changedMillis() + held.timeoutMillis()) {
            lose(held, Outcome.NO_HEARTBEAT, "no heartbeat for " + heartbeat / 1000.0 + " s", now);
            return false;
        }
        lose(held, Outcome.TIMED_OUT, "timed out after " + held.timeoutMillis() / 1000.0 + " s", now);
        return table.rules.recordsHistory() && heartbeat > 0 && !held.timeline().restored();
    }

    private static boolean isUnconfirmed(WorkItem held) {
        return held.isHeldWithToken()
                && held.status() == Status.CLAIMED
                && held.deadlineMillis() <= held.changedMillis() + CONFIRM_MILLIS;
    }

    /** Ends an attempt without a report. A restored claim costs nothing, because it may have ended long ago. */
    void lose(WorkItem held, Outcome outcome, String why, long now) {
        if (held.timeline().reading().waitsAtWorker()) {
            returnForRoom(held, now);
        } else if (held.timeline().restored()) {
            interrupt(held, true, now);
        } else {
            fail(held, outcome, why, now);
        }
    }

    WorkItem fail(WorkItem held, Outcome outcome, String why, long now) {
        return end(held, held.released(WorkErrors.quoted(why), now), outcome, ErrorText.cut(why), now);
    }

    /** Stores {@code after}, which is what the end of its attempt makes of {@code held}. */
    WorkItem end(WorkItem held, WorkItem after, Outcome cause, String error, long now) {
        Outcome outcome = after.status() == Status.CANCELLED ? Outcome.CANCELLED : cause;
        long started = held.timeline().startedMillis() > 0 ? held.timeline().startedMillis() : held.changedMillis();
        Attempt attempt = new Attempt(held.attempt(), held.claimant().orElse(""), started, now, outcome, error);
        WorkItem stored = store(table.rules.recordsHistory() ? recorded(after, attempt) : after, now);
        if (outcome != Outcome.COMPLETED && outcome != Outcome.CANCELLED && !outcome.isFree()) {
            table.sweeps.noteFailedAttempt(stored, error, now);
        }
        table.observer.attemptEnded(stored, outcome, Math.max(0, now - started));
        return stored;
    }

    /** Stores an item that may have ended. Then the work that depends on it goes on, or fails. */
    public WorkItem store(WorkItem changed, long now) {
        WorkItem item = table.put(changed);
        if (item.status().isFinished()) {
            dependencies.settle(item, now);
        }
        return item;
    }

    /** Gives a claim from a backup a whole heartbeat period. */
    void restore(WorkItem held, long now) {
        long heartbeat = held.heartbeatMillis();
        long deadline = heartbeat > 0 ? now + heartbeat : Math.max(held.deadlineMillis(), now + RESTORE_GRACE_MILLIS);
        table.put(held.with(held.status(), held.changedMillis(), deadline)
                .with(held.timeline().withRestored(true)));
    }

    /**
     * Returns the item as it is once its worker has reported.
     *
     * @param running whether the report shows that the job has started, which a backup may have missed
     */
    static WorkItem reported(WorkItem item, boolean running) {
        if (!item.timeline().restored() || !item.status().isHeld()) {
            return item;
        }
        return item.with(running ? Status.RUNNING : item.status(), item.changedMillis(), item.deadlineMillis())
                .with(item.timeline().withRestored(false));
    }

    /** Returns the item held again, and without its interruption in the history. */
    static WorkItem resumed(WorkItem item, long now) {
        return item.resumed(now).with(item.timeline().without(item.attempt()));
    }

    /** In a full state the error is left out first, and then the whole entry. A report is never refused for it. */
    private WorkItem recorded(WorkItem after, Attempt attempt) {
        Timeline timeline =
                after.timeline().withStartedMillis(attempt.startedMillis()).withRestored(false);
        if (attempt.outcome() == Outcome.COMPLETED) {
            return after.with(timeline);
        }
        return after.with(Stream.of(attempt, attempt.with(attempt.outcome(), ""))
                .map(timeline::plus)
                .filter(longer ->
                        after.status().isFinished() || table.space.fits(after, longer.size() - timeline.size()))
                .findFirst()
                .orElse(timeline));
    }

    private WorkItem startedAt(WorkItem item, long millis) {
        return table.rules.recordsHistory() ? item.with(item.timeline().withStartedMillis(millis)) : item;
    }
}
