package io.ringrift.operator.apply;

import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.Eviction;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.roll.RollPod;
import java.net.HttpURLConnection;
import java.time.InstantSource;
import java.util.Optional;

/** Evicts by the Eviction API, which keeps disruption budgets. Thread-safe, for one cluster by one thread at a time. */
final class Evictions {
    private static final int TOO_MANY_REQUESTS = 429;

    private final OneTry client;
    private final SlowRequests requests;

    Evictions(KubernetesClient client, InstantSource clock) {
        this.client = new OneTry(client, ObjectWrites.TIMEOUT);
        this.requests = new SlowRequests(clock);
    }

    /**
     * Returns why the pod was not evicted, as a clause; empty: it was. An eviction without an answer may still take its pod, so until it has one no other
     * is made in that cluster.
     *
     * @param evicted runs on another thread when the API server has agreed, however late
     * @throws KubernetesClientException if the API server is not well
     */
    Optional<String> evict(ResourceID cluster, RollPod pod, Runnable evicted) {
        String namespace = cluster.getNamespace().orElseThrow();
        String path = "/api/v1/namespaces/" + namespace + "/pods/" + pod.name() + "/eviction";
        var key = new ObjectKey(namespace, "Eviction", cluster.getName());
        try {
            Optional<RollPod> answered = requests.call(key, () -> {
                client.call(once -> once.raw(path, "POST", eviction(namespace, pod)));
                evicted.run();
                return pod;
            });
            String why = requests.hasWaited(key, SlowRequests.WORTH_TELLING) ? ": " + SlowRequests.SILENCE : "";
            return answered.isPresent() ? Optional.empty() : Optional.of(pod.name() + " is to be evicted" + why);
        } catch (KubernetesClientException e) {
            return Optional.of(refusal(pod, e));
        }
    }

    private static String refusal(RollPod pod, KubernetesClientException answer) {
        return switch (answer.getCode()) {
            case HttpURLConnection.HTTP_NOT_FOUND, HttpURLConnection.HTTP_CONFLICT ->
                pod.name() + " has gone by itself";
            case TOO_MANY_REQUESTS -> "the disruption budget keeps " + pod.name() + ": " + Refusals.words(answer);
            default -> {
                if (!Refusals.isRefusal(answer)) {
                    throw answer;
                }
                yield "the API server does not evict " + pod.name() + ": " + Refusals.words(answer);
            }
        };
    }

    private static Eviction eviction(String namespace, RollPod pod) {
        return new EvictionBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName(pod.name())
                .endMetadata()
                .withDeleteOptions(new DeleteOptionsBuilder()
                        .withNewPreconditions()
                        .withUid(pod.uid())
                        .endPreconditions()
                        .build())
                .build();
    }
}
