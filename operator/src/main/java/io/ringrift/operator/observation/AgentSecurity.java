package io.ringrift.operator.observation;

import java.util.Optional;
import java.util.Set;

/**
 * What an agent says about who may call it.
 *
 * @param protectsReads empty if the agent is too old to protect reads
 * @param ring empty if the agent, or its pod, is too old to have a ring of tokens
 * @param seesPoolMembers whether pool members run, which hold the token too
 */
public record AgentSecurity(Optional<Boolean> protectsReads, Optional<Ring> ring, boolean seesPoolMembers) {
    /** What an agent of version 0.1 says. */
    public static final AgentSecurity UNKNOWN = new AgentSecurity(Optional.empty(), Optional.empty(), false);

    /**
     * The ring of tokens that the agent has read.
     *
     * @param lacksCredential the agent has a credential that is not in the ring. Secrets are not watched, so this
     *     change of the report is what wakes the operator
     * @param used positions of the former tokens that clients still send
     * @param unused positions of those that no client has sent for some minutes
     */
    public record Ring(long revision, boolean lacksCredential, Set<Integer> used, Set<Integer> unused) {
        public Ring {
            used = Set.copyOf(used);
            unused = Set.copyOf(unused);
        }
    }
}
