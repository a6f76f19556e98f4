package io.ringrift.operator.metrics;

import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.GaugeMetricFamily;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.api.RingRiftPoolStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The metrics of every pool, from its status. The label {@code name} is that of its cluster. Thread-safe. */
public final class PoolMetrics extends Collector {
    private final Supplier<List<RingRiftPool>> pools;

    public PoolMetrics(Supplier<List<RingRiftPool>> pools) {
        this.pools = pools;
    }

    @Override
    public List<MetricFamilySamples> collect() {
        var pods = family("pods", "Pods of the pool by state.", "state");
        var desired = family("desired_pods", "The desired number of pods in the pool.");
        var claimable = family("claimable", "Items of the pool's work types that could be claimed now.");
        var state = family("status", "1, with the reason of the pool's condition Ready.", "reason");
        var degraded = family("degraded", "1 while the pool's condition Degraded is true, otherwise 0.");
        var decision = family("decision", "1, with the reason for the last change of size.", "reason");
        for (RingRiftPool pool : pools.get()) {
            RingRiftPoolStatus status = pool.knownStatus();
            add(pods, pool, status.replicas(), "all");
            add(pods, pool, status.readyReplicas(), "ready");
            add(pods, pool, status.busy(), "busy");
            add(pods, pool, status.idle(), "idle");
            add(desired, pool, status.desiredReplicas());
            add(claimable, pool, status.claimable());
            add(degraded, pool, status.degradation().isPresent() ? 1 : 0);
            status.readiness().ifPresent(ready -> add(state, pool, 1, ready.getReason()));
            Optional.ofNullable(status.decisionReason()).ifPresent(reason -> add(decision, pool, 1, reason));
        }
        return Stream.<MetricFamilySamples>of(pods, desired, claimable, state, degraded, decision)
                .filter(family -> !family.samples.isEmpty())
                .toList();
    }

    private static GaugeMetricFamily family(String name, String help, String... labels) {
        return new GaugeMetricFamily(
                "ringrift_cluster_pool_" + name, help, joined(Stream.of("namespace", "name", "pool"), labels));
    }

    /** A value that is not known has no series. */
    private static void add(GaugeMetricFamily family, RingRiftPool pool, Number value, String... labels) {
        if (value != null) {
            Stream<String> names = Stream.of(
                    pool.getMetadata().getNamespace(),
                    pool.clusterName().orElse(""),
                    pool.getMetadata().getName());
            family.addMetric(joined(names, labels), value.doubleValue());
        }
    }

    private static List<String> joined(Stream<String> first, String... more) {
        return Stream.concat(first, Stream.of(more)).toList();
    }
}
