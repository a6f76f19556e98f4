package io.ringrift.operator.reconcile;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.config.ControllerConfigurationOverrider;
import io.javaoperatorsdk.operator.api.config.informer.Informer;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.ErrorStatusUpdateControl;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.MaxReconciliationInterval;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.javaoperatorsdk.operator.processing.retry.GradualRetry;
import io.quarkiverse.operatorsdk.runtime.api.ConfigurableReconciler;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.injection.ForeignWorkload;
import io.ringrift.operator.injection.io.WorkloadReleases;
import io.ringrift.operator.kube.ObjectApplier;
import io.ringrift.operator.kube.Refusals;
import io.ringrift.operator.kube.UnansweredException;
import io.ringrift.operator.status.FormerCluster;
import io.ringrift.operator.status.StatusReport;
import io.ringrift.operator.status.io.StatusWriter.StaleException;
import io.ringrift.operator.validation.SpecValidator;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Validates a resource and has a {@link Reconciliation} do the rest, each time anew: nothing that it remembers from the last
 * time decides anything.
 */
@ControllerConfiguration(
        name = "ringriftcluster",
        fieldManager = ObjectApplier.FIELD_MANAGER,
        generationAwareEventProcessing = false,
        informer = @Informer(onUpdateFilter = WantedChanged.class),
        maxReconciliationInterval = @MaxReconciliationInterval(interval = 2, timeUnit = TimeUnit.MINUTES))
// An API server that comes back is used within seconds: somebody may be waiting for a way back to stage 0.
@GradualRetry(maxAttempts = -1, initialInterval = 1_000, intervalMultiplier = 2, maxInterval = 4_000)
public final class RingRiftClusterReconciler
        implements Reconciler<RingRiftCluster>, ConfigurableReconciler<RingRiftCluster> {
    /** A cache that has nothing of a namespace yet fills in a moment. */
    private static final Duration SEE_AGAIN = Duration.ofSeconds(2);

    private final Tools tools;
    private final ApiErrorLog apiErrorLog;

    public RingRiftClusterReconciler(ReconcilerParts parts) {
        this.tools = Tools.of(parts);
        this.apiErrorLog = new ApiErrorLog();
    }

    @Override
    public void updateConfigurationFrom(ControllerConfigurationOverrider<RingRiftCluster> configuration) {
        ClusterSources.keepPacked(configuration, tools.client());
    }

    @Override
    public List<EventSource<?, RingRiftCluster>> prepareEventSources(EventSourceContext<RingRiftCluster> context) {
        tools.metrics().follow(() -> context.getPrimaryCache().keys().collect(Collectors.toSet()));
        List<EventSource<?, RingRiftCluster>> sources = ClusterSources.informers(context, tools.budgets()::saw);
        sources.add(tools.budgets());
        sources.add(tools.agents());
        sources.add(tools.formerClusters());
        sources.add(new WorkloadReleases(tools.injector(), tools.statuses()));
        return sources;
    }

    @Override
    public UpdateControl<RingRiftCluster> reconcile(RingRiftCluster stored, Context<RingRiftCluster> context) {
        Optional<Reconciliation> look = Optional.empty();
        try {
            if (!ClusterSources.areFilled(stored.getMetadata().getNamespace(), context)) {
                return UpdateControl.<RingRiftCluster>noUpdate().rescheduleAfter(SEE_AGAIN);
            }
            Optional<StatefulSet> foreign = tools.injector().workload(stored);
            RingRiftCluster cluster = ForeignWorkload.sized(stored, foreign);
            List<String> problems = problems(cluster);
            Optional<Duration> next;
            if (problems.isEmpty()) {
                look = Optional.of(new Reconciliation(tools, inherited(cluster, context), foreign, context));
                next = look.get().run();
            } else {
                next = new Upkeep(tools, cluster, context).run(problems, foreign);
            }
            apiErrorLog.over(stored);
            tools.metrics().failing(ResourceID.fromResource(stored), false);
            return UpdateControl.<RingRiftCluster>noUpdate()
                    .rescheduleAfter(next.orElse(tools.agents().rest()));
        } catch (StaleException e) {
            return UpdateControl.<RingRiftCluster>noUpdate().rescheduleAfter(Reconciliation.LOOK_AGAIN);
        } catch (UnansweredException e) {
            look.ifPresent(Reconciliation::followLeader);
            return UpdateControl.<RingRiftCluster>noUpdate().rescheduleAfter(Reconciliation.LOOK_FOR_ANSWERS);
        } catch (KubernetesClientException e) {
            look.ifPresent(Reconciliation::followLeader);
            return later(stored, Refusals.words(e), context);
        } catch (RuntimeException defect) {
            look.ifPresent(Reconciliation::followLeader);
            throw defect;
        }
    }

    /** A resource that is made again goes on with what its name is known for, from before its agents are told anything. */
    private RingRiftCluster inherited(RingRiftCluster cluster, Context<RingRiftCluster> context) throws StaleException {
        if (cluster.knownStatus().rollout() != null) {
            return cluster;
        }
        Optional<FormerCluster> former = tools.formerClusters().before(cluster);
        if (former.isEmpty()) {
            return cluster;
        }
        return tools.statuses().store(cluster, former.get().inherited(cluster), context);
    }

    /** The API server is away, or does not let the operator do something: no defect, so it takes a line in the log and no more. */
    private UpdateControl<RingRiftCluster> later(
            RingRiftCluster cluster, String words, Context<RingRiftCluster> context) {
        Duration wait = apiErrorLog.met(cluster, words);
        tools.metrics().failing(ResourceID.fromResource(cluster), true);
        try {
            report(cluster, words, context);
        } catch (KubernetesClientException | StaleException e) {
            // The next look tells it, or finds that it is over.
        }
        return UpdateControl.<RingRiftCluster>noUpdate().rescheduleAfter(wait);
    }

    @Override
    public ErrorStatusUpdateControl<RingRiftCluster> updateErrorStatus(
            RingRiftCluster cluster, Context<RingRiftCluster> context, Exception error) {
        tools.metrics().failing(ResourceID.fromResource(cluster), true);
        try {
            report(cluster, error.getMessage(), context);
        } catch (StaleException | RuntimeException e) {
            // The error itself is logged and tried again; that it cannot be reported either adds nothing.
            error.addSuppressed(e);
        }
        return ErrorStatusUpdateControl.defaultErrorProcessing();
    }

    private void report(RingRiftCluster cluster, String words, Context<RingRiftCluster> context) throws StaleException {
        RingRiftClusterStatus failed =
                StatusReport.failed(cluster, words, tools.clock().instant());
        tools.statuses().write(cluster, failed, context);
    }

    private static List<String> problems(RingRiftCluster cluster) {
        if (cluster.getSpec() == null) {
            return List.of("spec cannot be read by this operator: it was stored under another version of the CRD");
        }
        return SpecValidator.problems(cluster);
    }
}
