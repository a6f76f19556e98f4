package io.ringrift.operator.reconcile;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Ownership;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.rollout.Decision;
import io.ringrift.operator.rollout.RolloutRecord;
import io.ringrift.operator.rollout.io.Remains;
import io.ringrift.operator.status.StatusReport;
import io.ringrift.operator.status.Transitions;
import io.ringrift.operator.status.io.StatusRecorder;
import io.ringrift.operator.status.io.StatusWriter.StaleException;
import io.ringrift.operator.storage.io.Claims;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * Gives a resource that was re-created or restored the status that fits what is left of its cluster. Until it has done
 * so, no object is changed and no agent is told anything. Thread-safe.
 */
final class Resumer {
    private final KubernetesClient client;
    private final ClusterObserver observer;
    private final ObjectActor objects;
    private final Claims claims;
    private final StatusRecorder statuses;
    private final InstantSource clock;

    Resumer(
            KubernetesClient client,
            ClusterObserver observer,
            ObjectActor objects,
            StatusRecorder statuses,
            InstantSource clock) {
        this.client = client;
        this.observer = observer;
        this.objects = objects;
        this.claims = new Claims(client);
        this.statuses = statuses;
        this.clock = clock;
    }

    /** How the reconciliation goes on. */
    sealed interface Result {
        /** The resource is new, or its status says where it is. */
        record Proceed(RingRiftCluster cluster) implements Result {}

        /** Agents run already, and not all of them have been asked yet. */
        record Asking() implements Result {}

        /** The spec would stop the cluster that was found. */
        record Refused(String problem) implements Result {}
    }

    Result resume(RingRiftCluster cluster, Context<RingRiftCluster> context) throws StaleException {
        if (cluster.knownStatus().rollout() != null) {
            return new Result.Proceed(cluster);
        }
        ClusterModel model = observer.model(cluster, context);
        // Not from the cache, which may still show the owner that an orphaning delete has just removed.
        Optional<ConfigMap> configMap = Optional.ofNullable(client.configMaps()
                .inNamespace(model.namespace())
                .withName(model.runtimeConfigMap())
                .get());
        boolean notOurs =
                configMap.filter(found -> !Ownership.isOurs(model, found)).isPresent();
        List<Pod> pods = ClusterObserver.pods(context);
        boolean asked = observer.isComplete(model);
        ClusterObservation seen =
                observer.members(model, notOurs || areDoomed(model, pods) ? List.of() : pods, context);
        Instant now = clock.instant();
        if (!asked
                && seen.pods().values().stream().anyMatch(pod -> pod.address().isPresent())) {
            objects.pollOnly(cluster, model, seen, now);
            return new Result.Asking();
        }
        var remains = new Remains(model, notOurs ? Optional.empty() : configMap, seen);
        Optional<String> problem = remains.problem();
        if (problem.isPresent()) {
            return new Result.Refused(problem.get());
        }
        Optional<Decision> resumed = remains.resume(cluster, () -> claims.holdData(model), now);
        if (resumed.isEmpty()) {
            return new Result.Proceed(cluster);
        }
        Decision decision = resumed.get();
        RingRiftClusterStatus status = StatusReport.decided(
                        cluster,
                        decision,
                        RolloutRecord.write(decision, null, now),
                        remains.state(now),
                        seen,
                        cluster.knownStatus().agentImage(),
                        now)
                .withStage(decision.state().stage());
        RingRiftCluster stored = statuses.store(cluster, status, context);
        Transitions.of(decision).forEach(news -> statuses.events().publish(stored, news));
        return new Result.Proceed(stored);
    }

    /** After an ordinary delete, the pods of the earlier resource run on until the garbage collector reaches them. */
    private boolean areDoomed(ClusterModel model, List<Pod> pods) {
        if (pods.isEmpty() || model.spec().workloadRef() != null) {
            return false;
        }
        StatefulSet workload = client.apps()
                .statefulSets()
                .inNamespace(model.namespace())
                .withName(model.name())
                .get();
        return workload == null
                ? pods.stream()
                        .noneMatch(pod -> pod.getMetadata().getOwnerReferences().isEmpty())
                : !Ownership.isOurs(model, workload);
    }
}
