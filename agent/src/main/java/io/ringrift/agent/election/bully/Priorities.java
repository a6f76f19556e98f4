package io.ringrift.agent.election.bully;

import java.util.List;

/**
 * Makes Bully prefer Raft's voters, so that its leader can stay when Raft takes over. The preference is part of the
 * priority that a member announces. Two members that ranked each other differently would both wait for ever.
 *
 * @param configured this node's {@code RINGRIFT_BULLY_PRIORITY}
 */
public record Priorities(long configured, List<String> voters) {
    public static final Priorities DEFAULT = new Priorities(0, List.of());

    /** A negative priority moves down by one, so it stays below every member that has the default. */
    long announcedBy(String self) {
        if (configured == 0) {
            return byDefault(self);
        }
        return configured > 0 || configured == Long.MIN_VALUE ? configured : configured - 1;
    }

    /** This is also assumed of a member that has not been heard. */
    long byDefault(String nodeId) {
        return voters.isEmpty() || voters.contains(nodeId) ? 0 : -1;
    }
}
