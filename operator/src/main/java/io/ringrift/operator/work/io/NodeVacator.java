package io.ringrift.operator.work.io;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.kube.Evictions;
import io.ringrift.operator.podupdate.RollPlanner;
import io.ringrift.operator.podupdate.RollPod;
import io.ringrift.operator.podupdate.RollView;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** Evicts the members that may leave their unschedulable node. Thread-safe, for one cluster by one thread at a time. */
public final class NodeVacator {
    /** Each is a request of some milliseconds; the rest follow with the next reconciliation. */
    private static final int MOST_AT_ONCE = 50;

    /** The budget lets a pod go only in the reconciliation after the one that found it idle. */
    private static final Duration TRY_AGAIN = Duration.ofSeconds(2);

    private final Evictions evictions;
    private final InstantSource clock;

    public NodeVacator(KubernetesClient client, InstantSource clock) {
        this.evictions = new Evictions(client, clock);
        this.clock = clock;
    }

    /** Returns when to try again. */
    public Optional<Duration> vacate(ResourceID cluster, RollView roll, List<RollPod> pods) {
        for (RollPod pod : pods.stream().limit(MOST_AT_ONCE).toList()) {
            boolean underTwoBudgets = evictions
                    .evict(cluster, pod.name(), pod.uid(), () -> {})
                    .filter(refusal -> refusal.contains("more than one PodDisruptionBudget"))
                    .isPresent();
            // Kubernetes would never evict it. One pod at a time, while all others are well, is safe under both.
            if (underTwoBudgets && pod.equals(pods.getFirst()) && RollPlanner.isSettled(roll, clock.instant())) {
                evictions.deleteOrEvict(cluster, pod.name(), pod.uid(), () -> {});
            }
        }
        return pods.isEmpty() ? Optional.empty() : Optional.of(TRY_AGAIN);
    }
}
