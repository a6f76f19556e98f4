package io.ringrift.operator.agents;

import java.util.Map;
import java.util.Optional;

/**
 * The configuration that all agents of a cluster are to run, and what entitles the operator to push it.
 *
 * @param token the cluster's credential; secret
 * @param keys without the generation
 */
public record AgentDocument(String token, long generation, Map<String, String> keys) {
    public AgentDocument {
        keys = Map.copyOf(keys);
    }

    /** For an agent that keeps what it runs, but may be asked to hand over. It is never pushed. */
    public static AgentDocument credentialOnly(String token) {
        return new AgentDocument(token, 0, Map.of());
    }

    Optional<String> consensusMode() {
        return Optional.ofNullable(keys.get("RINGRIFT_CONSENSUS_MODE"));
    }

    boolean isPushed() {
        return generation > 0;
    }

    /** Leaves the credential out. */
    @Override
    public String toString() {
        return "AgentDocument[generation=" + generation + "]";
    }
}
