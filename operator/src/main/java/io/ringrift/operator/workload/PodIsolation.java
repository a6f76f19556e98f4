package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides whether our NetworkPolicy opens the workload's ports of some pods. Policies add up, so that would undo any
 * other policy that isolates them. Only the spec and the stored policies count, so a lost status changes nothing.
 *
 * @param isolatedBy the first other policy that restricts ingress to any of these pods
 * @param keptOpen an operator before 0.5.0 wrote our policy, so running clients may depend on the open ports
 */
public record PodIsolation(Optional<String> isolatedBy, boolean keptOpen, boolean opensWorkloadPorts) {
    /** On our policies since 0.5.0, with the value open or closed. */
    private static final String WORKLOAD_PORTS = Labels.PREFIX + "workload-ports";

    /** On a policy of ours: the first other one that isolates its pods. The cluster's status learns of pools by it. */
    private static final String ISOLATED_BY = Labels.PREFIX + "isolated-by";

    /** Any member may come to vote or lead, and the answer must not change when it does. */
    public static PodIsolation ofMembers(ClusterModel model) {
        Map<String, String> common = PodTemplate.metadata(model).getLabels();
        List<Map<String, String>> pods = new ArrayList<>();
        for (String member : model.members()) {
            var labels = new HashMap<>(common);
            labels.put("statefulset.kubernetes.io/pod-name", member);
            labels.put("apps.kubernetes.io/pod-index", member.substring(member.lastIndexOf('-') + 1));
            pods.add(new HashMap<>(labels));
            labels.put(Labels.VOTER, Labels.IS_VOTER);
            pods.add(new HashMap<>(labels));
            labels.put(Labels.ROLE, Labels.ROLE_LEADER);
            pods.add(labels);
        }
        return of(model, model.name(), pods);
    }

    /** For the pods with these labels, which our policy of that name selects. */
    public static PodIsolation of(ClusterModel model, String name, List<Map<String, String>> pods) {
        Optional<String> other = model.policies().stream()
                .filter(policy -> clusterOf(policy).isEmpty()
                        && policy.getSpec().getPolicyTypes().contains("Ingress"))
                .filter(policy -> pods.stream()
                        .anyMatch(labels -> Labels.match(policy.getSpec().getPodSelector(), labels)))
                .map(policy -> policy.getMetadata().getName())
                .min(String::compareTo);
        Boolean wanted = model.spec().security().openWorkloadPorts();
        PodIsolation before = stored(model).get(name);
        boolean keptOpen = wanted == null && before != null && before.keptOpen();
        return new PodIsolation(other, keptOpen, wanted == null ? keptOpen || other.isEmpty() : wanted);
    }

    /** What our policy records of this decision. */
    Map<String, String> annotations() {
        var annotations = new TreeMap<String, String>();
        if (!keptOpen) {
            annotations.put(WORKLOAD_PORTS, opensWorkloadPorts ? "open" : "closed");
        }
        isolatedBy.ifPresent(other -> annotations.put(ISOLATED_BY, other));
        return annotations;
    }

    /** The decisions that the stored policies of the cluster and its pools record, by the policy's name. */
    public static Map<String, PodIsolation> stored(ClusterModel model) {
        var decisions = new TreeMap<String, PodIsolation>();
        model.policies().stream()
                .filter(policy -> clusterOf(policy).isPresent())
                .forEach(policy -> decisions.put(
                        policy.getMetadata().getName(),
                        read(policy.getMetadata().getAnnotations())));
        return decisions;
    }

    private static PodIsolation read(Map<String, String> annotations) {
        String ports = annotations.get(WORKLOAD_PORTS);
        return new PodIsolation(
                Optional.ofNullable(annotations.get(ISOLATED_BY)), ports == null, !"closed".equals(ports));
    }

    /** The cluster for whose members or pools the operator wrote this policy; empty if somebody else wrote it. */
    public static Optional<String> clusterOf(NetworkPolicy policy) {
        Map<String, String> labels = policy.getMetadata().getLabels();
        return Labels.cluster(policy.getMetadata())
                .or(() -> Optional.ofNullable(labels.get(Labels.POOL_OF)))
                .filter(any -> Labels.OPERATOR.equals(labels.get(Labels.MANAGED_BY)));
    }
}
