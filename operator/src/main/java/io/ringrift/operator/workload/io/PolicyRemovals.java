package io.ringrift.operator.workload.io;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.kube.LifecycleSource;
import io.ringrift.operator.kube.Refusals;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.workload.IsolatingPolicies;
import java.lang.System.Logger.Level;
import java.util.function.BooleanSupplier;

/**
 * Deletes those NetworkPolicies of a deleted cluster that Kubernetes leaves behind. One that is missed does no harm: it
 * selects only that cluster's pods, and goes with the policies that own it.
 */
public final class PolicyRemovals extends LifecycleSource {
    /** The finalizer of a deletion with {@code --cascade=orphan}, whose pods keep running. */
    private static final String ORPHAN = "orphan";

    private final System.Logger log = System.getLogger(PolicyRemovals.class.getName());
    private final KubernetesClient client;
    private final BooleanSupplier holdsLease;

    public PolicyRemovals(KubernetesClient client, BooleanSupplier holdsLease) {
        super("policy-removals");
        this.client = client;
        this.holdsLease = holdsLease;
    }

    @Override
    public void onResourceDeleted(RingRiftCluster cluster) {
        if (holdsLease.getAsBoolean() && !cluster.hasFinalizer(ORPHAN)) {
            later(
                    () -> remove(
                            cluster.getMetadata().getNamespace(),
                            cluster.getMetadata().getName()),
                    0);
        }
    }

    private void remove(String namespace, String cluster) {
        try {
            client
                    .resources(NetworkPolicy.class)
                    .inNamespace(namespace)
                    .withLabel(Labels.CLUSTER, cluster)
                    .withLabel(Labels.MANAGED_BY, Labels.OPERATOR)
                    .list()
                    .getItems()
                    .stream()
                    .filter(IsolatingPolicies::outlivesCluster)
                    .forEach(policy -> client.resource(policy).delete());
        } catch (KubernetesClientException e) {
            // The operator's permissions can go first when a whole namespace is deleted.
            log.log(
                    Level.INFO,
                    "{0}/{1}: NetworkPolicies of the deleted cluster may be left: {2}",
                    namespace,
                    cluster,
                    Refusals.words(e));
        }
    }
}
