package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyEgressRule;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyEgressRuleBuilder;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Digest;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.workload.IsolatingPolicies.Direction;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Lets our pods reach the agents if a policy of their owner restricts egress. Pure.
 *
 * <p>A policy denies all other egress of the pods that it selects, DNS included. So each of ours repeats the selector of
 * the owner's policy, and narrows it to our pods. Whatever labels a pod gets, ours then selects it only if the owner's does.
 */
public final class EgressPolicies {
    private static final String OF_MEMBERS = ".egress";
    private static final String OF_BACKUPS = ".backup-egress";

    private EgressPolicies() {}

    /** For the members, adopted or not. */
    public static List<NetworkPolicy> ofMembers(ClusterModel model) {
        Collection<Map<String, String>> pods = model.spec().workloadRef() == null
                ? PodIsolation.memberLabels(model)
                : model.adoptedLabels().values();
        return of(model, model.metadata(model.name() + OF_MEMBERS), model.selector(), pods, toAgents(model));
    }

    /** For the pods of a pool, which have these labels. The metadata's name is the prefix of the policies' names. */
    public static List<NetworkPolicy> ofPool(
            ClusterModel model, ObjectMeta metadata, String pool, Map<String, String> labels) {
        return of(model, metadata, Map.of(Labels.POOL, pool), List.of(labels), toAgents(model));
    }

    /** For the pods of backup and restore Jobs, which have these labels. */
    public static List<NetworkPolicy> ofBackups(ClusterModel model, Map<String, String> labels) {
        NetworkPolicyEgressRule toMembers = new NetworkPolicyEgressRuleBuilder()
                .withPorts(DesiredNetworkPolicy.port("TCP", model.spec().ports().http()))
                .withTo(DesiredNetworkPolicy.pods(model.selector()))
                .build();
        ObjectMeta metadata = model.metadata(model.name() + OF_BACKUPS);
        return of(model, metadata, Map.of(Labels.BACKUPS_OF, model.name()), List.of(labels), toMembers);
    }

    /** Whether that policy has a name that {@link #ofMembers} or {@link #ofBackups} gives. */
    public static boolean isNamedLikeOurs(ClusterModel model, NetworkPolicy policy) {
        String prefix = policy.getMetadata().getName().replaceFirst("-\\p{XDigit}{16}$", "");
        return prefix.equals(model.name() + OF_MEMBERS) || prefix.equals(model.name() + OF_BACKUPS);
    }

    private static NetworkPolicyEgressRule toAgents(ClusterModel model) {
        return new NetworkPolicyEgressRuleBuilder()
                .withPorts(DesiredNetworkPolicy.agents(model.spec().ports()))
                .withTo(
                        DesiredNetworkPolicy.pods(model.selector()),
                        DesiredNetworkPolicy.pods(Map.of(Labels.POOL_OF, model.name())))
                .build();
    }

    /** One policy for each selector, because a selector cannot say "or". */
    private static List<NetworkPolicy> of(
            ClusterModel model,
            ObjectMeta metadata,
            Map<String, String> ours,
            Collection<Map<String, String>> pods,
            NetworkPolicyEgressRule rule) {
        Map<String, List<NetworkPolicy>> bySelector = IsolatingPolicies.of(model, Direction.EGRESS, pods).stream()
                .collect(Collectors.groupingBy(
                        policy -> Digest.ofJson(policy.getSpec().getPodSelector()), TreeMap::new, Collectors.toList()));
        return bySelector.entrySet().stream()
                .map(same -> new NetworkPolicyBuilder()
                        .withNewMetadataLike(IsolatingPolicies.deletedWith(same.getValue(), metadata))
                        .withName(metadata.getName() + "-" + same.getKey())
                        .endMetadata()
                        .withNewSpec()
                        .withPodSelector(narrowed(same.getValue().getFirst(), ours))
                        .withPolicyTypes("Egress")
                        .withEgress(rule)
                        .endSpec()
                        .build())
                .toList();
    }

    private static LabelSelector narrowed(NetworkPolicy owners, Map<String, String> ours) {
        return new LabelSelectorBuilder(owners.getSpec().getPodSelector())
                .addToMatchLabels(ours)
                .build();
    }
}
