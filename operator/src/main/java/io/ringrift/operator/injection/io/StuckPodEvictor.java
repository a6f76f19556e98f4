package io.ringrift.operator.injection.io;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.injection.StuckPods;
import io.ringrift.operator.kube.Evictions;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.podupdate.io.PodRoller;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;

/** Evicts those {@link StuckPods} that were never ready. Thread-safe, for one cluster by one thread at a time. */
final class StuckPodEvictor {
    private final Evictions evictions;

    /** @param client with the right to create evictions of pods */
    StuckPodEvictor(KubernetesClient client, InstantSource clock) {
        this.evictions = new Evictions(client, clock);
    }

    /**
     * Returns what is left to the workload's owner, as a sentence about the first such pod.
     *
     * @param news is told of each eviction, on any thread
     */
    Optional<String> evict(ResourceID cluster, StuckPods stuck, Consumer<Transition> news) {
        for (PodObservation pod : stuck.neverReady()) {
            var evicted = new Transition(
                    false,
                    PodRoller.EVICTED,
                    "Evicted " + pod.name() + ": its agent never became ready, and the template has changed since.");
            Optional<String> whyNot = evictions.evict(cluster, pod.name(), pod.uid(), () -> news.accept(evicted));
            if (whyNot.isPresent()) {
                return Optional.of(advice(cluster, pod) + " (" + whyNot.get() + ")");
            }
        }
        return stuck.crashing().stream().findFirst().map(pod -> advice(cluster, pod));
    }

    private static String advice(ResourceID cluster, PodObservation pod) {
        return "The agent of " + pod.name()
                + " is not ready, so the pod gets the new template only when it is deleted: kubectl delete pod -n "
                + cluster.getNamespace().orElseThrow() + " " + pod.name();
    }
}
