package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Finds the NetworkPolicies of others that isolate some pods, and ties a policy of ours to them. Pure. */
public final class IsolatingPolicies {
    private static final String KIND = "NetworkPolicy";

    enum Direction {
        INGRESS("Ingress"),
        EGRESS("Egress");

        private final String policyType;

        Direction(String policyType) {
            this.policyType = policyType;
        }

        boolean isRestrictedBy(NetworkPolicy policy) {
            return policy.getSpec().getPolicyTypes().contains(policyType);
        }
    }

    private IsolatingPolicies() {}

    /** Those that isolate any of the pods with these labels. */
    static List<NetworkPolicy> of(ClusterModel model, Direction direction, Collection<Map<String, String>> pods) {
        return model.policies().stream()
                .filter(direction::isRestrictedBy)
                .filter(policy -> pods.stream()
                        .anyMatch(labels -> Labels.match(policy.getSpec().getPodSelector(), labels)))
                .toList();
    }

    /**
     * Makes those policies the only owners. Kubernetes then deletes ours with the last of them, even while no operator
     * runs. Left alone, ours would isolate the pods by itself.
     */
    static ObjectMeta deletedWith(List<NetworkPolicy> isolating, ObjectMeta metadata) {
        List<OwnerReference> owners = isolating.stream()
                .map(policy -> new OwnerReferenceBuilder()
                        .withApiVersion(policy.getApiVersion())
                        .withKind(KIND)
                        .withName(policy.getMetadata().getName())
                        .withUid(policy.getMetadata().getUid())
                        .build())
                .sorted(Comparator.comparing(OwnerReference::getName))
                .toList();
        return new ObjectMetaBuilder(metadata).withOwnerReferences(owners).build();
    }

    /** Whether Kubernetes deletes that policy of ours with those of others, and so not with its cluster. */
    public static boolean outlivesCluster(NetworkPolicy ours) {
        return ours.getMetadata().getOwnerReferences().stream().anyMatch(owner -> KIND.equals(owner.getKind()));
    }
}
