package io.ringrift.operator.pool.io;

import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.kube.ObjectApplier;
import io.ringrift.operator.kube.Refusals;
import io.ringrift.operator.pool.PoolObjects;
import io.ringrift.operator.pool.Reason;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Keeps the disruption budget of one pool, which exists only while it has pods to keep. Used by its thread alone. */
final class BudgetActor {
    /** The list of the namespace's budgets is some seconds old, so it is not trusted right after a write. */
    private static final Duration SETTLE = Duration.ofSeconds(10);

    private final KubernetesClient client;
    private final ObjectApplier applier;
    private final InstantSource clock;
    private final Backoff writing;
    private Optional<PodDisruptionBudget> written = Optional.empty();
    private Instant writtenAt = Instant.MIN;

    BudgetActor(KubernetesClient client, InstantSource clock) {
        this.client = client;
        this.applier = new ObjectApplier(client);
        this.clock = clock;
        this.writing = new Backoff(clock);
    }

    Optional<Reason> refusal() {
        return writing.problem();
    }

    /** Makes the budget keep exactly these pods. */
    void keep(PoolView view, Set<String> pods) {
        String pool = view.pool().getMetadata().getName();
        Optional<PodDisruptionBudget> wanted = view.cluster()
                .filter(any -> !pods.isEmpty())
                .map(cluster -> PoolObjects.budget(view.pool(), cluster, pods));
        Optional<PodDisruptionBudget> listed = view.budgets().stream()
                .filter(budget -> PoolObjects.isBudgetOf(pool, budget))
                .findFirst();
        boolean drifted = !listed.map(PodDisruptionBudget::getSpec).equals(wanted.map(PodDisruptionBudget::getSpec))
                && clock.instant().isAfter(writtenAt.plus(SETTLE));
        if (writing.isWaiting()) {
            return;
        }
        try {
            if (drifted || !wanted.equals(written)) {
                write(view.pool(), wanted);
                written = wanted;
                writtenAt = clock.instant();
            }
            writing.reset();
        } catch (KubernetesClientException e) {
            writing.refused(
                    "BudgetRefused",
                    "The PodDisruptionBudget of spec.work.holdDrains is refused: " + Refusals.words(e));
        }
    }

    private void write(RingRiftPool pool, Optional<PodDisruptionBudget> wanted) {
        String name = pool.getMetadata().getName();
        // Another object of that name is never forced or deleted.
        Optional<PodDisruptionBudget> live = Optional.ofNullable(client.resources(PodDisruptionBudget.class)
                        .inNamespace(pool.getMetadata().getNamespace())
                        .withName(PoolObjects.objectName(name))
                        .get())
                .filter(budget -> PoolObjects.isBudgetOf(name, budget));
        if (wanted.isPresent()) {
            var _ = applier.request(wanted.get(), live).map(Supplier::get);
        } else {
            live.ifPresent(budget -> client.resource(budget).delete());
        }
    }
}
