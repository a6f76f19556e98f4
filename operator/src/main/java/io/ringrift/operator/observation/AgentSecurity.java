package io.ringrift.operator.observation;

import java.util.Optional;
import java.util.Set;

/**
 * What an agent says about who may call it.
 *
 * @param ring empty if its pod mounts no ring of tokens
 * @param seesPoolMembers whether pool members run, which hold the token too
 */
public record AgentSecurity(boolean protectsReads, Optional<Ring> ring, boolean seesPoolMembers) {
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
