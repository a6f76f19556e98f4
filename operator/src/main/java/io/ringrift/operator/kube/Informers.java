package io.ringrift.operator.kube;

import io.javaoperatorsdk.operator.api.reconciler.Constants;
import io.javaoperatorsdk.operator.health.InformerHealthIndicator;
import io.javaoperatorsdk.operator.processing.event.source.informer.InformerEventSource;
import java.util.Map;
import java.util.Optional;

/** Questions about informers. */
public final class Informers {
    private Informers() {}

    /** Whether the first list has come from that namespace. Until then, an object may exist though the cache lacks it. */
    public static boolean hasSynced(InformerEventSource<?, ?> source, String namespace) {
        Map<String, InformerHealthIndicator> informers = source.informerHealthIndicators();
        return Optional.ofNullable(informers.get(namespace))
                .or(() -> Optional.ofNullable(informers.get(Constants.WATCH_ALL_NAMESPACES)))
                .filter(InformerHealthIndicator::hasSynced)
                .isPresent();
    }
}
