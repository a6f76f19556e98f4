package io.ringrift.operator.observation;

import java.util.Arrays;

/** What an agent knows of the programs in its pod that ask to lead. The best for a leader comes first. */
public enum LeadProgram {
    /** One has a live task, or polls promptly. */
    ASKING,
    /** They keep failing, so the agent paces the leader's moves. */
    FAILING,
    /** One polls seldom, but on time. */
    SLOW,
    /** None has asked lately, or the agent cannot tell. */
    NONE,
    /** They have stopped asking. */
    SILENT;

    public static LeadProgram of(String word) {
        return Arrays.stream(values())
                .filter(state -> state.name().equalsIgnoreCase(word))
                .findFirst()
                .orElse(NONE);
    }

    /** Whether the agent watches the leader's code itself, so that the pod's containers say nothing about it. */
    public boolean excusesContainers() {
        return this == ASKING || this == FAILING;
    }

    /** Whether the agent of a leader in this state may hand over to a member in the other. */
    public boolean yieldsTo(LeadProgram other) {
        return other.excusesContainers() ? other.compareTo(this) < 0 : other == SLOW && this == SILENT;
    }
}
