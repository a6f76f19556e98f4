package io.ringrift.operator.observation;

/** What became of asking an agent. */
public sealed interface AgentReply {
    /** It answered. */
    record Reported(AgentReport report) implements AgentReply {}

    /**
     * It did not, several times in a row.
     *
     * @param reason why, as a phrase that does not change from one try to the next
     * @param whileUnready its pod was not ready when it was asked, so no answer was to be expected
     */
    record Silent(String reason, boolean whileUnready) implements AgentReply {
        public static final String ANSWER_TIMED_OUT = "it did not answer in time";
        public static final String HANDSHAKE_TIMED_OUT =
                "the TLS handshake timed out, so the agent or the operator is stalled or very slow";

        public Silent(String reason) {
            this(reason, false);
        }

        /** Whether it took the connection, and then was too slow. */
        public boolean timedOut() {
            return reason.equals(ANSWER_TIMED_OUT) || reason.equals(HANDSHAKE_TIMED_OUT);
        }
    }
}
