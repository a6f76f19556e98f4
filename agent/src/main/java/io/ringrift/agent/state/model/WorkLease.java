package io.ringrift.agent.state.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a piece of work has beyond that of the first version.
 *
 * @param heartbeatMillis how long a claim lasts after each claim, start or heartbeat; 0: as long as its time-out
 * @param retryMillis the pause before the second attempt, doubled with every further one; 0: none
 * @param notBeforeMillis when it can be claimed, in milliseconds since 1970; 0: now
 * @param dependsOn the ids of the work that has to be completed first and is not yet
 * @param untaken how many claims did not count, because nobody took their answer
 * @param cancelled whoever holds it is to stop; it ends as cancelled
 * @param delivered it was completed all the same: its outcome is a result
 * @param progress a JSON document, as the last heartbeat brought it; {@code null} in JSON before
 * @param history interruptions and inputs
 */
@RecordBuilder
public record WorkLease(
        long heartbeatMillis,
        long retryMillis,
        long notBeforeMillis,
        List<String> dependsOn,
        int untaken,
        boolean cancelled,
        boolean delivered,
        byte[] progress,
        WorkHistory history)
        implements WorkLeaseBuilder.With {
    public static final WorkLease NONE = new WorkLease(
            0, 0, 0, List.of(), 0, false, false, "null".getBytes(StandardCharsets.US_ASCII), WorkHistory.NONE);

    static final long LONGEST_PAUSE_MILLIS = 3_600_000;
    private static final int OVERHEAD = 100;
    private static final int OF_ONE_ID = 60;

    /** What was to wait for a time that is over waits for none. */
    public static WorkLease of(Command.Terms terms, long now) {
        List<String> dependsOn = terms.dependsOn().stream().distinct().toList();
        return terms.isNone()
                ? NONE
                : new WorkLease(
                        terms.heartbeatMillis(),
                        terms.retryMillis(),
                        terms.notBeforeMillis() > now ? terms.notBeforeMillis() : 0,
                        dependsOn,
                        0,
                        false,
                        false,
                        NONE.progress,
                        terms.keepsInputs() ? new WorkHistory(0, dependsOn, Optional.empty()) : WorkHistory.NONE);
    }

    /** Whether the first version's work has all of this. */
    public boolean isNone() {
        return heartbeatMillis == 0
                && retryMillis == 0
                && notBeforeMillis == 0
                && dependsOn.isEmpty()
                && untaken == 0
                && !cancelled
                && !delivered
                && Arrays.equals(progress, NONE.progress)
                && history.equals(WorkHistory.NONE);
    }

    /** What it takes, in bytes, estimated. Only what was asked for at first and progress count: nothing that happens to work makes it grow unseen. */
    long size() {
        boolean isAgreed = heartbeatMillis > 0 || retryMillis > 0 || !dependsOn.isEmpty();
        return (isAgreed ? OVERHEAD : 0)
                + progress.length
                - NONE.progress.length
                + Stream.concat(dependsOn.stream(), history.inputs().stream())
                        .mapToLong(id -> OF_ONE_ID + 2L * id.length())
                        .sum();
    }

    /** How long to wait after so many attempts, the last of which failed. */
    public long pauseMillis(int attempts) {
        return Math.min(retryMillis << Math.clamp(attempts - 1L, 0, 20), LONGEST_PAUSE_MILLIS);
    }

    /** Takes claims out of the count of attempts or, if negative, back into it. */
    WorkLease plusUntaken(int more) {
        return withUntaken(untaken + more);
    }

    /** @param result whether its outcome is one */
    WorkLease cancelled(boolean result) {
        return withCancelled(true).withDelivered(result);
    }

    /** Forgets a cancellation and the interruptions. */
    WorkLease reset() {
        return withCancelled(false).withDelivered(false).withHistory(history.with(0, Optional.empty()));
    }
}
