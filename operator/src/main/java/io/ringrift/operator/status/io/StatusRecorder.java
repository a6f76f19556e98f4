package io.ringrift.operator.status.io;

import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.events.EventRecorder;
import io.ringrift.operator.kube.RecentChange;
import io.ringrift.operator.metrics.ClusterMetrics;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.status.StatusReport;
import io.ringrift.operator.status.Transitions;
import io.ringrift.operator.status.io.StatusWriter.StaleException;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;

/** Stores statuses where they have changed, and tells of what has changed in them: by Events and by metrics. May be called from any thread. */
public record StatusRecorder(
        StatusWriter writer,
        EventRecorder events,
        ClusterMetrics metrics,
        FormerClusters formerClusters,
        InstantSource clock) {

    /** Stores the status and tells of what has changed. */
    public RingRiftCluster write(
            RingRiftCluster cluster, RingRiftClusterStatus status, Context<RingRiftCluster> context)
            throws StaleException {
        return write(cluster, status, List.of(), context);
    }

    /** The same, with news that are true once the status is stored. */
    public RingRiftCluster write(
            RingRiftCluster cluster,
            RingRiftClusterStatus status,
            List<Transition> news,
            Context<RingRiftCluster> context)
            throws StaleException {
        return store(cluster, status, context, written -> {
            Transitions.between(cluster.knownStatus(), written.knownStatus())
                    .forEach(transition -> events.publish(written, transition));
            news.forEach(transition -> events.publish(written, transition));
        });
    }

    /** Stores the status without an Event. */
    public RingRiftCluster store(
            RingRiftCluster cluster, RingRiftClusterStatus status, Context<RingRiftCluster> context)
            throws StaleException {
        return store(cluster, status, context, written -> {});
    }

    /** Writes nothing if nothing has changed. The result keeps the given spec, which is the one in force. */
    private RingRiftCluster store(
            RingRiftCluster cluster,
            RingRiftClusterStatus status,
            Context<RingRiftCluster> context,
            Consumer<RingRiftCluster> announce)
            throws StaleException {
        // Alerts must see the stage that was asked for, even if the spec is refused.
        RingRiftClusterSpec edited = context.getPrimaryResource().getSpec();
        RingRiftCluster asked =
                edited == null ? cluster : cluster.withSpec(cluster.getSpec().withStage(edited.stage()));
        if (status.equals(cluster.getStatus())) {
            metrics.recorded(asked, status, clock.instant());
            announce.accept(cluster);
            return cluster;
        }
        RingRiftCluster stored = writer.write(cluster, status, written -> {
            metrics.recorded(asked, status, clock.instant());
            formerClusters.note(written);
            announce.accept(written.withSpec(cluster.getSpec()));
        });
        RecentChange.tell(context.eventSourceRetriever().getControllerEventSource(), stored, cluster);
        return stored.withSpec(cluster.getSpec());
    }

    /** That the operator could not do its work, or waits, in the resource and as an Event; nothing where it says so already. */
    public void failed(RingRiftCluster cluster, Transition transition) throws StaleException {
        RingRiftClusterStatus status = transition.warning()
                ? StatusReport.failed(cluster, transition.message(), clock.instant())
                : StatusReport.waiting(cluster, transition, clock.instant());
        if (!status.equals(cluster.getStatus())) {
            writer.write(cluster, status, written -> events.publish(written, transition));
        }
    }
}
