package io.ringrift.agent.config;

import java.util.List;
import java.util.OptionalLong;

/**
 * The tokens that hold while the credential is rotated.
 *
 * @param tokens at least one; the agent sends the first and accepts all
 * @param revision the writer's number for this content, by which it learns that the agent has read it
 */
public record TokenRing(List<Secret> tokens, OptionalLong revision) {
    /** The most tokens in a ring. */
    public static final int MAX_TOKENS = 16;

    public TokenRing {
        tokens = List.copyOf(tokens);
    }
}
