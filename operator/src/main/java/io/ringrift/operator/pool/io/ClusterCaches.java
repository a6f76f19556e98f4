package io.ringrift.operator.pool.io;

import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.javaoperatorsdk.operator.processing.Controller;
import io.javaoperatorsdk.operator.processing.event.source.Cache;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.workload.io.StoredPolicies;
import java.util.List;
import java.util.Optional;

/**
 * What the clusters' controller watches anyway. Thread-safe.
 *
 * @param budgets the disruption budgets of all watched namespaces
 */
record ClusterCaches(Cache<RingRiftCluster> clusters, Cache<PodDisruptionBudget> budgets, StoredPolicies policies) {
    @SuppressWarnings("unchecked") // The source of that class is an informer of it.
    static ClusterCaches of(Controller<RingRiftCluster> controller) {
        var sources = controller.getEventSourceManager();
        return new ClusterCaches(
                sources.getControllerEventSource(),
                (Cache<PodDisruptionBudget>) sources.getEventSourceFor(PodDisruptionBudget.class),
                new StoredPolicies(sources));
    }

    /** By key, because the cache would unpack every budget of every namespace to list them. */
    List<PodDisruptionBudget> budgetsIn(String namespace) {
        return budgets.keys()
                .filter(key -> key.getNamespace().equals(Optional.of(namespace)))
                .flatMap(key -> budgets.get(key).stream())
                .toList();
    }
}
