package io.ringrift.agent.state.model;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * Keeps new work away from a node. A node has at most one cordon of each owner.
 *
 * @param sinceMillis when it was first set; a renewal keeps this
 * @param expiresMillis empty if it lasts until it is removed
 */
public record Cordon(
        String node, String owner, Optional<String> reason, long sinceMillis, OptionalLong expiresMillis) {}
