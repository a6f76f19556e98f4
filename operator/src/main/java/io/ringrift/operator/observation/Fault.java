package io.ringrift.operator.observation;

/**
 * A partial failure that an agent reports, such as a broken link.
 *
 * @param kind as the agent names it
 * @param member who has it; this may be a pool member
 * @param message whole sentences
 */
public record Fault(String kind, String member, String message) {
    /** Whether the user's program has failed, and not a part of the cluster. */
    public boolean isOfProgram() {
        return "leader-code-stopped".equals(kind);
    }

    /** Damaged results stay as they are at every stage, and can be repaired only while Raft runs. */
    boolean holdsGates() {
        return !"damaged-results".equals(kind);
    }
}
