package io.ringrift.agent.state.model;

import io.ringrift.agent.state.model.tagged.RowSchemas;
import io.ringrift.agent.state.timeline.Attempt;
import io.ringrift.agent.state.timeline.Reading;
import io.ringrift.agent.state.timeline.Timeline;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A piece of work.
 *
 * @param config a JSON document, as it was handed in
 * @param priority higher is claimed first
 * @param sequence the order in which work was added, across all of it
 * @param attempts how often it was claimed
 * @param claimant who holds it, or held it last
 * @param createdMillis by the leader's clock, in milliseconds since 1970, as all times here
 * @param deadlineMillis when the claim times out; 0 while nobody holds it
 * @param outcome a JSON document: the result of what is completed, else the last error; {@code null} in JSON where there is none
 * @param lease what else was agreed
 * @param timeline empty until the state is upgraded to {@link EntryKinds#SWEEPS}
 * @param sweep the name of its sweep's record; empty if it has none
 * @param number its number in that sweep
 */
@RecordBuilder
public record WorkItem(
        String id,
        String type,
        byte[] config,
        int priority,
        int maxAttempts,
        long timeoutMillis,
        long sequence,
        long createdMillis,
        Status status,
        int attempts,
        Optional<String> claimant,
        long changedMillis,
        long deadlineMillis,
        byte[] outcome,
        WorkLease lease,
        Timeline timeline,
        String sweep,
        long number)
        implements WorkItemBuilder.With, WorkSummary {

    /** In the order of their numbers on the log. */
    public enum Status {
        PENDING,
        CLAIMED,
        RUNNING,
        COMPLETED,
        FAILED,
        CANCELLED;

        /** Whether somebody holds it. */
        public boolean isHeld() {
            return this == CLAIMED || this == RUNNING;
        }

        /** Whether nothing more happens to it. */
        public boolean isFinished() {
            return this == COMPLETED || this == FAILED || this == CANCELLED;
        }
    }

    private static final byte[] NOTHING = "null".getBytes(StandardCharsets.US_ASCII);
    private static final int OVERHEAD = 400;
    private static final int SWEEP_OVERHEAD = 100;

    /** What it takes, in bytes, estimated. */
    @Override
    public long size() {
        return OVERHEAD
                + 2L * (id.length() + type.length())
                + config.length
                + outcome.length
                + lease.size()
                + timeline.size()
                + (isOfSweep() ? SWEEP_OVERHEAD + sweep.length() : 0);
    }

    /** What it takes on the disk, estimated. Its sweep and its hold may change there, so they do not count. */
    public long storedBytes() {
        return withSweep("").with(Reading.NONE).size() - OVERHEAD;
    }

    @Override
    public long documentBytes() {
        return (long) config.length + outcome.length;
    }

    @Override
    public boolean hasConfig(byte[] other) {
        return Arrays.equals(config, other);
    }

    @Override
    public String submitter() {
        return timeline.submitter();
    }

    @Override
    public long endNumber() {
        return timeline.endNumber();
    }

    @Override
    public long holdMillis() {
        return timeline.holdMillis();
    }

    @Override
    public List<String> dependsOn() {
        return lease.dependsOn();
    }

    /** Whether an ended item of a sweep has an outcome that is worth a default hold. */
    public boolean isWorthHolding() {
        return status == Status.FAILED || (status == Status.COMPLETED && !Arrays.equals(outcome, NOTHING));
    }

    /** Begins a pending item that has nothing in any field. */
    public static WorkItemBuilder blank() {
        return WorkItemBuilder.builder(RowSchemas.ITEM.absent());
    }

    /** Names the present claim, or the last one: no two claims of one piece of work have the same. */
    @Override
    public int attempt() {
        return attempts + lease.untaken();
    }

    /** How long the latest claim lasts without a heartbeat; 0 if it needs none. */
    public long heartbeatMillis() {
        return Math.max(lease.heartbeatMillis(), timeline.leaseMillis());
    }

    /** Whether a worker with a limited token holds it. */
    public boolean isHeldWithToken() {
        return status.isHeld() && timeline.leaseMillis() > 0;
    }

    /** Whether nothing has to happen before it can be claimed. */
    public boolean isReady() {
        return lease.notBeforeMillis() == 0 && lease.dependsOn().isEmpty();
    }

    public boolean isClaimable() {
        return status == Status.PENDING && isReady();
    }

    /** Whether it has failed before, and fails for good if its next attempt does. */
    public boolean isOnLastAttempt() {
        return attempts > 0 && attempts + 1 >= maxAttempts;
    }

    /** The attempts that have ended, oldest first. */
    public List<Attempt> history() {
        List<Attempt> all = new ArrayList<>(timeline.attempts());
        if (status == Status.COMPLETED && timeline.startedMillis() > 0) {
            String node = claimant.orElse("");
            all.add(new Attempt(
                    attempt(), node, timeline.startedMillis(), changedMillis, Attempt.Outcome.COMPLETED, ""));
        }
        return all;
    }

    /** The pause after the present attempt, if that fails. Before the upgrade, no pause exceeds an hour. */
    public long pauseMillis() {
        return Math.max(lease.pauseMillis(attempts), timeline.isNone() ? 0 : lease.retryMillis());
    }

    public WorkItem claimed(String by, long now) {
        WorkHistory history = lease.history();
        WorkLease next = history.resumable().isEmpty()
                ? lease
                : lease.withHistory(history.with(history.interruptions(), Optional.empty()));
        return with(Status.CLAIMED, attempts + 1, Optional.of(by), now, deadline(now, now), outcome, next);
    }

    /** The time that it may take counts from here anew. */
    public WorkItem started(long now) {
        return with(Status.RUNNING, attempts, claimant, now, deadline(now, now), outcome, lease);
    }

    /** Its claimant lives. */
    public WorkItem beaten(byte[] progress, long now) {
        WorkLease latest = progress == lease.progress() ? lease : lease.withProgress(progress);
        return with(status, attempts, claimant, changedMillis, deadline(changedMillis, now), outcome, latest);
    }

    public WorkItem completed(byte[] result, long now) {
        return lease.cancelled()
                ? with(Status.CANCELLED, attempts, claimant, now, 0, result, lease.cancelled(true))
                : with(Status.COMPLETED, attempts, claimant, now, 0, result, lease);
    }

    /** Back to pending after the pause that was agreed, or failed for good where it has no attempt left. */
    public WorkItem released(byte[] error, long now) {
        return released(error, now, attempts < maxAttempts, pauseMillis());
    }

    /** @param again whether there is another attempt */
    public WorkItem released(byte[] error, long now, boolean again, long pauseMillis) {
        if (lease.cancelled()) {
            return with(Status.CANCELLED, attempts, claimant, now, 0, error, lease);
        }
        return again
                ? with(
                        Status.PENDING,
                        attempts,
                        claimant,
                        now,
                        0,
                        error,
                        pauseMillis == 0 ? lease : lease.withNotBeforeMillis(now + pauseMillis))
                : with(Status.FAILED, attempts, claimant, now, 0, error, lease);
    }

    /** Back to pending, as if it had not been claimed. */
    public WorkItem untaken(long now) {
        return lease.cancelled()
                ? with(Status.CANCELLED, attempts, claimant, now, 0, outcome, lease)
                : with(Status.PENDING, attempts - 1, claimant, now, 0, outcome, lease.plusUntaken(1));
    }

    /**
     * Back to pending at once; the claim counts as an interruption instead of an attempt.
     *
     * @param resumable whether its worker may still be running it
     */
    public WorkItem interrupted(boolean resumable, long now) {
        WorkItem back = untaken(now);
        WorkHistory history = lease.history();
        return lease.cancelled()
                ? back
                : back.with(back.lease.withHistory(history.with(
                        history.interruptions() + 1, Optional.of(status).filter(held -> resumable))));
    }

    /** Turns its latest interruption into a failed attempt. The number of the present claim stays. */
    public WorkItem charged() {
        WorkHistory history = lease.history();
        WorkLease next = lease.plusUntaken(-1).withHistory(history.with(history.interruptions() - 1, Optional.empty()));
        return with(status, attempts + 1, claimant, changedMillis, deadlineMillis, outcome, next);
    }

    /** Whether it was interrupted when this node left, and nobody has claimed it since. */
    public boolean isResumableBy(String node) {
        return status == Status.PENDING
                && lease.history().resumable().isPresent()
                && claimant.equals(Optional.of(node));
    }

    /** Held again under the same attempt, as if it had not been interrupted. */
    public WorkItem resumed(long now) {
        WorkHistory history = lease.history();
        WorkLease before =
                lease.plusUntaken(-1).withHistory(history.with(history.interruptions() - 1, Optional.empty()));
        return with(
                history.resumable().orElseThrow(), attempts + 1, claimant, now, deadline(now, now), outcome, before);
    }

    /**
     * Pending again with all its attempts. The numbers of its claims continue, so that a late result is still refused.
     *
     * @param dependsOn the ids of the work that it has to wait for
     */
    public WorkItem retried(List<String> dependsOn, long now) {
        // Before the first attempt this is the time that the user asked for, and afterwards a pause between attempts.
        long notBefore = attempts == 0 && lease.notBeforeMillis() > now ? lease.notBeforeMillis() : 0;
        WorkLease fresh =
                lease.reset().plusUntaken(attempts).withDependsOn(dependsOn).withNotBeforeMillis(notBefore);
        Reading reading = timeline.reading();
        return with(Status.PENDING, 0, claimant, now, 0, NOTHING, fresh)
                .with(reading.isByDefault() ? timeline.withHoldMillis(reading.untilReadMillis()) : timeline);
    }

    /** Nobody holds it: it ends; else its claimant is told. */
    public WorkItem cancelled(long now) {
        return status.isHeld()
                ? with(status, attempts, claimant, changedMillis, deadlineMillis, outcome, lease.cancelled(false))
                : with(Status.CANCELLED, attempts, claimant, now, 0, outcome, lease.cancelled(false));
    }

    public WorkItem failed(byte[] error, long now) {
        return with(Status.FAILED, attempts, claimant, now, 0, error, lease);
    }

    /** The same in another status, with other times. */
    public WorkItem with(Status next, long changed, long deadline) {
        return with(next, attempts, claimant, changed, deadline, outcome, lease);
    }

    public WorkItem with(Timeline other) {
        return withTimeline(other.isNone() ? Timeline.NONE : other);
    }

    public WorkItem with(Reading other) {
        return with(timeline.withReading(other.equals(Reading.NONE) ? Reading.NONE : other));
    }

    public WorkItem with(WorkLease other) {
        return with(
                status,
                attempts,
                claimant,
                changedMillis,
                deadlineMillis,
                outcome,
                other.isNone() ? WorkLease.NONE : other);
    }

    private long deadline(long since, long now) {
        long end = timeline.restored() && heartbeatMillis() > 0 ? Long.MAX_VALUE : since + timeoutMillis;
        return heartbeatMillis() == 0 ? end : Math.min(end, now + heartbeatMillis());
    }

    private WorkItem with(
            Status next,
            int tries,
            Optional<String> by,
            long changed,
            long deadline,
            byte[] newOutcome,
            WorkLease newLease) {
        return WorkItemBuilder.builder(this)
                .status(next)
                .attempts(tries)
                .claimant(by)
                .changedMillis(changed)
                .deadlineMillis(deadline)
                .outcome(newOutcome)
                .lease(newLease)
                .build();
    }

    /** The same with other documents. */
    public WorkItem with(byte[] otherConfig, byte[] otherOutcome) {
        return WorkItemBuilder.builder(this)
                .config(otherConfig)
                .outcome(otherOutcome)
                .build();
    }
}
