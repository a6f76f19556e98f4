package io.ringrift.operator.observation;

import java.util.Arrays;

/** What an agent knows of the program in its pod that asks to lead. */
public enum LeadProgram {
    /** No program has asked lately. */
    NONE,
    /** It asks at least every few seconds. */
    ASKING,
    /** It polls less often, but on time. */
    SLOW,
    /** The agent cannot tell, or does not say. */
    UNCLEAR,
    /** It has stopped asking. */
    SILENT;

    public static LeadProgram of(String word) {
        return Arrays.stream(values())
                .filter(state -> state.name().equalsIgnoreCase(word))
                .findFirst()
                .orElse(UNCLEAR);
    }

    public boolean asks() {
        return this == ASKING || this == SLOW;
    }
}
