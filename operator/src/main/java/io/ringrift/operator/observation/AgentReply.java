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
        public Silent(String reason) {
            this(reason, false);
        }
    }
}
