package io.ringrift.operator.pool.io;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.admission.io.PodDryRun;
import io.ringrift.operator.kube.ObjectWrites;
import io.ringrift.operator.kube.OneTry;
import io.ringrift.operator.kube.Refusals;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.pool.PoolObjects;
import io.ringrift.operator.pool.PoolPod;
import io.ringrift.operator.pool.Reason;
import io.ringrift.operator.pool.Sizing;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** Tries a pool's new template before a running pod makes way for it. Used by the pool's thread alone. */
final class TemplateCheck {
    private final ResourceID pool;
    private final OneTry client;
    private final Backoff backoff;
    private Optional<PoolObjects> accepted = Optional.empty();
    private String tried = "";

    TemplateCheck(ResourceID pool, KubernetesClient client, InstantSource clock) {
        this.pool = pool;
        this.client = new OneTry(client, ObjectWrites.TIMEOUT);
        this.backoff = new Backoff(clock);
    }

    Optional<Reason> refusal() {
        return backoff.problem();
    }

    /** Returns what new pods are made from. While the wanted template is refused, that is the last accepted one, if known. */
    PoolObjects usable(PoolObjects wanted, Sizing sizing, List<PoolPod> pods) {
        String digest = wanted.digest();
        List<PoolPod> staying = pods.stream().filter(pod -> !pod.isLeaving()).toList();
        if (accepted.filter(known -> known.digest().equals(digest)).isPresent()
                || staying.stream().allMatch(pod -> pod.template().equals(digest))) {
            backoff.reset();
        } else if (!backoff.isWaiting() || !tried.equals(digest)) {
            tried = digest;
            // A pool may grow until its quota is full, so only its minimum has to fit.
            dryRun(wanted, Math.clamp(sizing.min(), 1, staying.size()))
                    .ifPresentOrElse(backoff::refused, backoff::reset);
        }
        if (refusal().isEmpty()) {
            accepted = Optional.of(wanted);
        }
        return accepted.orElse(wanted);
    }

    private Optional<Reason> dryRun(PoolObjects wanted, int replicas) {
        Pod pod = wanted.pod(pool.getName() + "-dry-run", 0, false);
        try {
            return new PodDryRun(client)
                    .refusal(pod, this::charged, replicas)
                    .map(why -> notReplaced("the new pods would be refused: " + why, Refusals.isOutage(why)));
        } catch (KubernetesClientException unwell) {
            return Optional.of(notReplaced("the API server is unavailable: " + Refusals.words(unwell, pod), true));
        }
    }

    private static Reason notReplaced(String why, boolean outage) {
        return new Reason("PodsRefused", "No pod is replaced, because " + why, outage);
    }

    /** The pods that a quota counts. The pool's watch does not keep their specs. */
    private List<PodSpec> charged() {
        return client
                .call(once -> once.pods()
                        .inNamespace(pool.getNamespace().orElseThrow())
                        .withLabel(Labels.POOL, pool.getName())
                        .withoutField("status.phase", "Succeeded")
                        .withoutField("status.phase", "Failed")
                        .list())
                .getItems()
                .stream()
                .map(Pod::getSpec)
                .toList();
    }
}
