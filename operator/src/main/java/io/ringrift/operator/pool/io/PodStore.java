package io.ringrift.operator.pool.io;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.informers.cache.ItemStore;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.pool.PoolPod;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The store of the informer for pool pods. It keeps little of each pod, and also knows the pods that the operator has
 * just created or evicted, so that a late watch never makes it do either twice. Thread-safe.
 */
final class PodStore implements ItemStore<Pod> {
    private final Map<String, Entry> seen = new HashMap<>();
    private final Map<ResourceID, Map<String, PoolPod>> pools = new HashMap<>();

    private record Entry(ResourceID pool, Pod metadata) {}

    synchronized List<PoolPod> pods(ResourceID pool) {
        return List.copyOf(pools.getOrDefault(pool, Map.of()).values());
    }

    /** The pod with its metadata alone; empty if the watch has not shown it. */
    synchronized Optional<Pod> metadata(ResourceID pool, String name) {
        return Optional.ofNullable(get(pool.getNamespace().orElseThrow() + "/" + name));
    }

    /** Notes a pod that is about to be created. */
    synchronized void expect(ResourceID pool, PoolPod pod) {
        pools.computeIfAbsent(pool, any -> new HashMap<>()).putIfAbsent(pod.name(), pod);
    }

    /** Forgets an expected pod that was not created after all. */
    synchronized void unexpect(ResourceID pool, String name) {
        if (metadata(pool, name).isEmpty()) {
            forget(pool, name);
        }
    }

    /** Notes a verdict whose label the watch has not shown yet. */
    synchronized void lost(ResourceID pool, String name) {
        if (pools.containsKey(pool)) {
            pools.get(pool).computeIfPresent(name, (any, pod) -> pod.withLost(true));
        }
    }

    /** Whether any pool of the namespace has a lost pod. */
    synchronized boolean anyLost(String namespace) {
        return pools.entrySet().stream()
                .filter(pool -> pool.getKey().getNamespace().equals(Optional.of(namespace)))
                .anyMatch(pool -> pool.getValue().values().stream().anyMatch(PoolPod::lost));
    }

    synchronized void evicted(ResourceID pool, String name, Instant now) {
        if (pools.containsKey(pool)) {
            pools.get(pool).computeIfPresent(name, (any, pod) -> pod.isLeaving() ? pod : pod.leavingAt(now));
        }
    }

    @Override
    public String getKey(Pod pod) {
        return pod.getMetadata().getNamespace() + "/" + pod.getMetadata().getName();
    }

    @Override
    public synchronized Pod put(String key, Pod pod) {
        ObjectMeta metadata = pod.getMetadata();
        var pool = new ResourceID(metadata.getLabels().get(Labels.POOL), metadata.getNamespace());
        Entry before = seen.put(key, new Entry(pool, metadataOf(pod)));
        if (before != null && !before.pool().equals(pool)) {
            forget(before.pool(), metadata.getName());
        }
        // An update from before the eviction may arrive after it.
        pools.computeIfAbsent(pool, any -> new HashMap<>())
                .merge(
                        metadata.getName(),
                        PoolPod.of(pod),
                        (old, now) -> old.isLeaving() && !now.isLeaving() ? old : now);
        return before == null ? null : before.metadata();
    }

    @Override
    public synchronized Pod remove(String key) {
        Entry gone = seen.remove(key);
        if (gone == null) {
            return null;
        }
        forget(gone.pool(), gone.metadata().getMetadata().getName());
        return gone.metadata();
    }

    @Override
    public synchronized Pod get(String key) {
        return seen.containsKey(key) ? seen.get(key).metadata() : null;
    }

    @Override
    public synchronized Stream<String> keySet() {
        return List.copyOf(seen.keySet()).stream();
    }

    @Override
    public synchronized Stream<Pod> values() {
        return seen.values().stream().map(Entry::metadata).toList().stream();
    }

    @Override
    public synchronized int size() {
        return seen.size();
    }

    private void forget(ResourceID pool, String name) {
        pools.computeIfPresent(pool, (any, pods) -> {
            pods.remove(name);
            return pods.isEmpty() ? null : pods;
        });
    }

    private static Pod metadataOf(Pod pod) {
        ObjectMeta all = pod.getMetadata();
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace(all.getNamespace())
                .withName(all.getName())
                .withUid(all.getUid())
                .withResourceVersion(all.getResourceVersion())
                .withCreationTimestamp(all.getCreationTimestamp())
                .withDeletionTimestamp(all.getDeletionTimestamp())
                .withLabels(all.getLabels())
                .withAnnotations(all.getAnnotations())
                .withOwnerReferences(all.getOwnerReferences())
                .endMetadata()
                .build();
    }
}
