package io.ringrift.operator.kube;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.informer.ManagedInformerEventSource;
import io.ringrift.operator.api.RingRiftCluster;

/** Lets the next reconciliation see what this one has written, even before the watch tells of it. */
public final class RecentChange {
    private RecentChange() {}

    /**
     * Does nothing where the watch was quicker: the SDK keeps what it is told here until it hears of the object again, which may be never, and a thousand
     * clusters would fill the heap.
     *
     * @param now as the API server answered; loses its managed fields, which nobody reads
     * @param before as it was; for a new object the same as {@code now}
     */
    public static <T extends HasMetadata> void tell(
            ManagedInformerEventSource<T, RingRiftCluster, ?> source, T now, T before) {
        ResourceID id = ResourceID.fromResource(now);
        String version = now.getMetadata().getResourceVersion();
        boolean known = source.get(id)
                .filter(seen -> version.equals(seen.getMetadata().getResourceVersion()))
                .isPresent();
        if (!known) {
            now.getMetadata().setManagedFields(null);
            source.handleRecentResourceUpdate(id, now, before);
        }
    }
}
