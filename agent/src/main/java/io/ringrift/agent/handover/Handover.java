package io.ringrift.agent.handover;

/**
 * A handover that the leader should make.
 *
 * @param attempts the series for the successor, including this handover
 */
public record Handover(String to, Cause cause, Attempts attempts) {
    /** Why the leader's pod does not run all of the leader's code. */
    public enum Cause {
        FAILING("a leader function in its pod keeps failing"),
        ENDED("a program in its pod has stopped asking to lead"),
        NOT_ASKING("its pod lacks a program that asks to lead in other pods");

        private final String words;

        Cause(String words) {
            this.words = words;
        }

        static Cause of(OwnPrograms own) {
            if (own.failing()) {
                return FAILING;
            }
            return own.hasLostOne() ? ENDED : NOT_ASKING;
        }

        /** Completes a sentence about the leader after "because". */
        public String words() {
            return words;
        }
    }
}
