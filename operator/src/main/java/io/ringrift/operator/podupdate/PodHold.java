package io.ringrift.operator.podupdate;

/**
 * Why a pod must stay for now.
 *
 * @param reason a clause with the deadline or the remedy
 */
public record PodHold(Kind kind, String reason) {
    /** The most important comes first. */
    public enum Kind {
        STATE_COPY("StateCopy"),
        MAJORITY("Majority"),
        JOB("Job"),
        PAUSE("Pause"),
        OWNER("Owner"),
        TURN("Turn");

        public final String word;

        Kind(String word) {
            this.word = word;
        }

        public PodHold because(String reason) {
            return new PodHold(this, reason);
        }
    }
}
