package io.ringrift.operator.metrics;

import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.prometheus.client.Collector;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.observation.AgentFigures;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The metrics of every cluster, with the labels {@code namespace} and {@code name}; docs/reference/metrics.md says what each means. A scrape asks nobody: it puts into
 * words what the operator knows anyhow. Only an operator that leads knows anything. May be called from any thread.
 */
public final class ClusterMetrics extends Collector {
    private final Function<ResourceID, Collection<AgentFigures>> agents;
    private final Map<ResourceID, Known> clusters = new ConcurrentHashMap<>();
    private volatile Supplier<Set<ResourceID>> present = Set::of;

    /** @param agents what the agents of a cluster said last; asked at every scrape */
    public ClusterMetrics(Function<ResourceID, Collection<AgentFigures>> agents) {
        this.agents = agents;
    }

    /**
     * What is remembered of a cluster.
     *
     * @param sinceEpoch the epoch under which this operator first saw the present leadership
     * @param silent how many agents do not answer though their pods are ready
     * @param failing the operator cannot look after it
     */
    record Known(ClusterFigures figures, Optional<Long> sinceEpoch, int silent, boolean failing) {
        Known with(ClusterFigures now) {
            boolean continues = now.consensus()
                    .filter(next -> next.continues(figures.consensus().orElse(null)))
                    .isPresent();
            return new Known(
                    now, continues || now.epoch().equals(figures.epoch()) ? sinceEpoch : now.epoch(), silent, failing);
        }

        Known withSilent(int now) {
            return new Known(figures, sinceEpoch, now, failing);
        }

        Known withFailing(boolean now) {
            return new Known(figures, sinceEpoch, silent, now);
        }
    }

    /** Says which clusters there are; asked at every scrape. The others are forgotten: one may go while it is being looked at. */
    public void follow(Supplier<Set<ResourceID>> clustersPresent) {
        present = clustersPresent;
    }

    /** This is recorded of a cluster now. */
    public void recorded(RingRiftCluster cluster, RingRiftClusterStatus status, Instant now) {
        ClusterFigures figures = ClusterFigures.of(cluster, status, now);
        change(ResourceID.fromResource(cluster), known -> known.with(figures));
    }

    /** So many agents of a cluster do not answer though their pods are ready. */
    public void silent(ResourceID cluster, int count) {
        change(cluster, known -> known.withSilent(count));
    }

    /** Whether the operator failed when it looked after a cluster the last time. */
    public void failing(ResourceID cluster, boolean failing) {
        change(cluster, known -> known.withFailing(failing));
    }

    private void change(ResourceID cluster, UnaryOperator<Known> change) {
        clusters.compute(
                cluster,
                (id, known) -> change.apply(
                        known == null ? new Known(ClusterFigures.NONE, Optional.empty(), 0, false) : known));
    }

    @Override
    public List<MetricFamilySamples> collect() {
        clusters.keySet().retainAll(present.get());
        ClusterSeries series = new ClusterSeries();
        clusters.forEach((cluster, known) -> series.of(cluster).add(known).add(agents.apply(cluster)));
        return series.families();
    }
}
