package io.ringrift.operator.secrets;

import io.fabric8.kubernetes.api.model.Pod;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.AgentSecurity;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.PodObservation;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a rotation of the credential has to consider.
 *
 * @param rings what each agent with a ring reports, by pod
 * @param silent pods whose agent has run and does not answer. A pod that has yet to start mounts the newest ring
 * @param hasPoolMembers whether pool members run. The operator does not ask their agents
 * @param poolPods when each pod of the cluster's pools was created; empty if they were not listed
 * @param revocation the value of {@link #REVOKE}
 */
public record TokenHolders(
        Map<String, AgentSecurity.Ring> rings,
        Set<String> silent,
        boolean hasPoolMembers,
        List<Instant> poolPods,
        Optional<String> revocation) {

    /** The annotation by which a user ends all old tokens, once for each value. */
    public static final String REVOKE = Labels.PREFIX + "revoke-old-tokens";

    /** A cluster without pods. */
    public static final TokenHolders NONE = new TokenHolders(Map.of(), Set.of(), false, List.of(), Optional.empty());

    public TokenHolders {
        rings = Map.copyOf(rings);
        silent = Set.copyOf(silent);
        poolPods = List.copyOf(poolPods);
    }

    public static TokenHolders of(RingRiftCluster cluster, ClusterObservation seen, List<Pod> poolPods) {
        Map<String, AgentSecurity.Ring> rings = new HashMap<>();
        Set<String> silent = new HashSet<>();
        for (PodObservation pod : seen.pods().values()) {
            Optional<AgentSecurity> security = seen.report(pod.name()).map(AgentReport::security);
            if (security.isPresent()) {
                security.get().ring().ifPresent(ring -> rings.put(pod.name(), ring));
            } else if (pod.agentRan()) {
                silent.add(pod.name());
            }
        }
        return new TokenHolders(
                rings,
                silent,
                seen.members().stream()
                        .flatMap(member -> seen.report(member).stream())
                        .anyMatch(report -> report.security().seesPoolMembers()),
                poolPods.stream()
                        .filter(pod -> !hasEnded(pod))
                        .map(pod -> Instant.parse(pod.getMetadata().getCreationTimestamp()))
                        .toList(),
                revocationOf(cluster));
    }

    /** Whether a pool's workload may still send a token that it read before that time. */
    boolean hasPoolMembersFrom(Instant time) {
        return poolPods.isEmpty() ? hasPoolMembers : poolPods.stream().anyMatch(created -> !created.isAfter(time));
    }

    private static boolean hasEnded(Pod pod) {
        String phase = pod.getStatus() == null ? null : pod.getStatus().getPhase();
        return "Succeeded".equals(phase) || "Failed".equals(phase);
    }

    public static Optional<String> revocationOf(RingRiftCluster cluster) {
        return Optional.ofNullable(cluster.getMetadata().getAnnotations()).map(all -> all.get(REVOKE));
    }
}
