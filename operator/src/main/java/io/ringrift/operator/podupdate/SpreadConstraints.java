package io.ringrift.operator.podupdate;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Evaluates the required topology spread constraints of a template, which are taken to select all members. Pure.
 *
 * @param nodes the labels of the nodes that could take a member, by their names
 */
public record SpreadConstraints(PodSpec template, List<Pod> members, Map<String, Map<String, String>> nodes) {

    /**
     * Whether the member could stay Pending for good once it is evicted. Its volume may allow only its present node or
     * zone, and a constraint would refuse it there. The operator has no permission to read that from the volume.
     */
    public boolean mayStrand(String member) {
        return members.stream()
                .filter(pod -> pod.getMetadata().getName().equals(member))
                .map(Pod::getSpec)
                .anyMatch(pod -> hasClaim(pod) && refuse(pod.getNodeName()));
    }

    private static boolean hasClaim(PodSpec pod) {
        return pod.getVolumes().stream().anyMatch(volume -> volume.getPersistentVolumeClaim() != null);
    }

    private boolean refuse(String node) {
        return template.getTopologySpreadConstraints().stream()
                .filter(constraint -> "DoNotSchedule".equals(constraint.getWhenUnsatisfiable()))
                .anyMatch(constraint -> isExceeded(constraint, node));
    }

    private boolean isExceeded(TopologySpreadConstraint constraint, String node) {
        if (constraint.getTopologyKey() == null || constraint.getMaxSkew() == null) {
            // Kubernetes refuses such a template, and the status says so.
            return false;
        }
        Map<String, String> domains = new HashMap<>();
        Map<String, Integer> counts = new HashMap<>();
        nodes.forEach((name, labels) -> {
            String domain = labels.get(constraint.getTopologyKey());
            if (domain != null) {
                domains.put(name, domain);
                counts.put(domain, 0);
            }
        });
        members.forEach(
                pod -> counts.computeIfPresent(domains.get(pod.getSpec().getNodeName()), (_, count) -> count + 1));
        return domains.containsKey(node)
                && counts.get(domains.get(node)) - Collections.min(counts.values()) > constraint.getMaxSkew();
    }
}
