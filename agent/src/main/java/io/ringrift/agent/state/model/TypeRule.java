package io.ringrift.agent.state.model;

import java.util.OptionalLong;

/**
 * Restricts the claims of one work type.
 *
 * @param limit how many items may be held at once, across all nodes
 */
public record TypeRule(String type, OptionalLong limit, boolean paused) {
    /** The rule of a type that is not restricted. */
    public static TypeRule none(String type) {
        return new TypeRule(type, OptionalLong.empty(), false);
    }

    /** How many more items may be claimed while {@code held} are held. */
    public long allows(long held) {
        return paused ? 0 : Math.max(0, limit.orElse(Long.MAX_VALUE) - held);
    }
}
