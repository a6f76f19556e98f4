package io.ringrift.agent.state.timeline;

/**
 * One claim of a work item that has ended.
 *
 * @param number the claim's number, which workers send as {@code attempt}
 * @param error the start of the error, or the reason; empty if there is none
 */
public record Attempt(int number, String node, long startedMillis, long endedMillis, Outcome outcome, String error) {
    private static final int OVERHEAD = 150;

    /** Snapshots store the ordinals, so new constants go to the end. */
    public enum Outcome {
        COMPLETED,
        FAILED,
        TIMED_OUT,
        NO_HEARTBEAT,
        NODE_LOST,
        EVICTED,
        INTERRUPTED,
        POSTPONED,
        /** The claim came from a backup, and its worker did not report. */
        RESTORED,
        CANCELLED;

        /** Whether this is one of the ways in which an eviction can look to the queue. */
        public boolean mayBeEviction() {
            return this == INTERRUPTED || this == NODE_LOST || this == NO_HEARTBEAT;
        }

        /** Whether it does not count towards {@code max_attempts}. */
        public boolean isFree() {
            return this == INTERRUPTED || this == POSTPONED || this == RESTORED;
        }
    }

    public Attempt with(Outcome otherOutcome, String otherError) {
        return new Attempt(number, node, startedMillis, endedMillis, otherOutcome, otherError);
    }

    /** The estimated heap in bytes. */
    long size() {
        return OVERHEAD + node.length() + 2L * error.length();
    }
}
