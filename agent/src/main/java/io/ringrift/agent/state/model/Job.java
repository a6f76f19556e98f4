package io.ringrift.agent.state.model;

/**
 * A job that was given to a node.
 *
 * @param details a JSON object, as it was handed in with the assignment
 * @param outcome a JSON document that came with its end; {@code null} in JSON before
 */
public record Job(
        String id,
        String node,
        byte[] details,
        Status status,
        long assignedMillis,
        long changedMillis,
        byte[] outcome) {

    /** In the order of their numbers on the log. */
    public enum Status {
        ASSIGNED,
        RUNNING,
        COMPLETED,
        FAILED;

        /** Whether nothing more happens to it. */
        public boolean isFinished() {
            return this == COMPLETED || this == FAILED;
        }
    }

    private static final int OVERHEAD = 300;

    /** What it takes, in bytes, estimated. */
    public long size() {
        return OVERHEAD + 2L * (id.length() + node.length()) + details.length + outcome.length;
    }

    public Job with(Status next, byte[] newOutcome, long now) {
        return new Job(id, node, details, next, assignedMillis, now, newOutcome);
    }

    /** The same with other documents. */
    public Job with(byte[] otherDetails, byte[] otherOutcome) {
        return new Job(id, node, otherDetails, status, assignedMillis, changedMillis, otherOutcome);
    }
}
