package io.ringrift.operator.pool.io;

import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.FilterWatchListDeletable;
import io.fabric8.kubernetes.client.dsl.MixedOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.model.Labels;
import java.util.List;
import java.util.Optional;

/** The pools and pool pods of one namespace, or of all. Thread-safe. */
final class PoolWatch implements AutoCloseable {
    private static final long PODS_LISTED_AT_A_TIME = 100;

    private final PodStore pods = new PodStore();
    private final SharedIndexInformer<RingRiftPool> poolInformer;
    private final SharedIndexInformer<Pod> podInformer;

    private PoolWatch(KubernetesClient client, Optional<String> namespace) {
        this.poolInformer =
                within(client.resources(RingRiftPool.class), namespace).runnableInformer(0);
        this.podInformer = within(client.pods(), namespace)
                .withLabel(Labels.POOL)
                .withLimit(PODS_LISTED_AT_A_TIME)
                .runnableInformer(0)
                .itemStore(pods);
    }

    /**
     * Returns once both lists are complete.
     *
     * @param namespace empty for all namespaces
     * @throws KubernetesClientException if the CRD or a permission is missing, or the API server is away
     */
    static PoolWatch open(KubernetesClient client, Optional<String> namespace) {
        // An informer would report the same failure with a stack trace.
        within(client.resources(RingRiftPool.class), namespace)
                .list(new ListOptionsBuilder().withLimit(1L).build());
        var watch = new PoolWatch(client, namespace);
        try {
            watch.podInformer.run();
            watch.poolInformer.run();
            return watch;
        } catch (RuntimeException failure) {
            watch.close();
            throw failure;
        }
    }

    /** False once an informer has given up. */
    boolean isRunning() {
        return poolInformer.isRunning() && podInformer.isRunning();
    }

    List<RingRiftPool> pools() {
        return poolInformer.getStore().list();
    }

    List<RingRiftPool> poolsIn(String namespace) {
        return poolInformer.getIndexer().byIndex(Cache.NAMESPACE_INDEX, namespace);
    }

    Optional<RingRiftPool> pool(ResourceID id) {
        return Optional.ofNullable(poolInformer
                .getStore()
                .getByKey(Cache.namespaceKeyFunc(id.getNamespace().orElseThrow(), id.getName())));
    }

    PodStore pods() {
        return pods;
    }

    @Override
    public void close() {
        poolInformer.close();
        podInformer.close();
    }

    private static <T, L, R extends Resource<T>> FilterWatchListDeletable<T, L, R> within(
            MixedOperation<T, L, R> kind, Optional<String> namespace) {
        return namespace.isPresent() ? kind.inNamespace(namespace.get()) : kind.inAnyNamespace();
    }
}
