package io.ringrift.operator.workload.io;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.processing.event.EventSourceRetriever;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.kube.Informers;
import io.ringrift.operator.workload.PodIsolation;
import java.net.HttpURLConnection;
import java.util.List;

/** Finds the NetworkPolicies that concern a cluster. Thread-safe. */
public final class StoredPolicies {
    private static final String BY_CLUSTER = "cluster";
    private static final String NO_CLUSTER = "";

    private final InformerEventSource<NetworkPolicy, RingRiftCluster> source;

    public StoredPolicies(EventSourceRetriever<RingRiftCluster> sources) {
        this.source =
                (InformerEventSource<NetworkPolicy, RingRiftCluster>) sources.getEventSourceFor(NetworkPolicy.class);
    }

    /** Without the index, each cluster would unpack the policies of all others. Call it before the informer starts. */
    public static void index(InformerEventSource<NetworkPolicy, RingRiftCluster> source) {
        source.addIndexer(BY_CLUSTER, policy -> List.of(key(policy)));
    }

    /** Those of the cluster and its pools, and those in its namespace that the operator did not write. */
    public List<NetworkPolicy> around(RingRiftCluster cluster, KubernetesClient client) {
        if (!cluster.getSpec().security().networkPolicy()) {
            return List.of();
        }
        String namespace = cluster.getMetadata().getNamespace();
        List<String> keys = List.of(key(namespace, cluster.getMetadata().getName()), key(namespace, NO_CLUSTER));
        return Informers.hasSynced(source, namespace)
                ? keys.stream()
                        .flatMap(key -> source.byIndex(BY_CLUSTER, key).stream())
                        .toList()
                : list(client, namespace).stream()
                        .filter(policy -> keys.contains(key(policy)))
                        .toList();
    }

    private static List<NetworkPolicy> list(KubernetesClient client, String namespace) {
        try {
            return client.resources(NetworkPolicy.class)
                    .inNamespace(namespace)
                    .list()
                    .getItems();
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
                throw e;
            }
            // The write of our own policy reports the missing permission, and nothing else has to wait for it.
            return List.of();
        }
    }

    private static String key(NetworkPolicy policy) {
        return key(
                policy.getMetadata().getNamespace(),
                PodIsolation.clusterOf(policy).orElse(NO_CLUSTER));
    }

    private static String key(String namespace, String cluster) {
        return namespace + "/" + cluster;
    }
}
