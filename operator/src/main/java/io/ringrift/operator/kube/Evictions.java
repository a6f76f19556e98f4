package io.ringrift.operator.kube;

import io.fabric8.kubernetes.api.model.DeleteOptions;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.Eviction;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.net.HttpURLConnection;
import java.time.InstantSource;
import java.util.Optional;

/** Evicts by the Eviction API, which keeps disruption budgets. Thread-safe, for one cluster by one thread at a time. */
public final class Evictions {
    private static final int TOO_MANY_REQUESTS = 429;

    private final OneTry client;
    private final SlowRequests requests;

    public Evictions(KubernetesClient client, InstantSource clock) {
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
    public Optional<String> evict(ResourceID cluster, String pod, String uid, Runnable evicted) {
        return request(cluster, pod, uid, false, evicted);
    }

    /** Deletes the pod, whatever budgets say. Otherwise as {@link #evict}. */
    public Optional<String> delete(ResourceID cluster, String pod, String uid, Runnable gone) {
        String namespace = cluster.getNamespace().orElseThrow();
        DeleteOptions options = eviction(namespace, pod, uid).getDeleteOptions();
        try {
            client.call(once -> once.raw("/api/v1/namespaces/" + namespace + "/pods/" + pod, "DELETE", options));
            gone.run();
            return Optional.empty();
        } catch (KubernetesClientException e) {
            return Optional.of(refusal(pod, e));
        }
    }

    /** Returns why the pod would not be evicted now, as a clause; empty if it would. */
    public Optional<String> dryRun(ResourceID cluster, String pod, String uid) {
        return request(cluster, pod, uid, true, () -> {});
    }

    private Optional<String> request(ResourceID cluster, String pod, String uid, boolean dryRun, Runnable evicted) {
        String namespace = cluster.getNamespace().orElseThrow();
        String path = "/api/v1/namespaces/" + namespace + "/pods/" + pod + "/eviction" + (dryRun ? "?dryRun=All" : "");
        var key = new ObjectKey(namespace, "Eviction", cluster.getName());
        try {
            Optional<String> answered = requests.call(key, () -> {
                client.call(once -> once.raw(path, "POST", eviction(namespace, pod, uid)));
                evicted.run();
                return pod;
            });
            String why = requests.hasWaited(key, SlowRequests.WORTH_TELLING) ? ": " + SlowRequests.SILENCE : "";
            return answered.isPresent() ? Optional.empty() : Optional.of("evicting " + pod + why);
        } catch (KubernetesClientException e) {
            return Optional.of(refusal(pod, e));
        }
    }

    private static String refusal(String pod, KubernetesClientException answer) {
        return switch (answer.getCode()) {
            case HttpURLConnection.HTTP_NOT_FOUND, HttpURLConnection.HTTP_CONFLICT -> pod + " is already deleted";
            case TOO_MANY_REQUESTS ->
                "the disruption budget blocks the eviction of " + pod + ": " + Refusals.words(answer);
            default -> {
                if (!Refusals.isRefusal(answer)) {
                    throw answer;
                }
                yield "the API server refused to evict " + pod + ": " + Refusals.words(answer);
            }
        };
    }

    private static Eviction eviction(String namespace, String pod, String uid) {
        return new EvictionBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName(pod)
                .endMetadata()
                .withDeleteOptions(new DeleteOptionsBuilder()
                        .withNewPreconditions()
                        .withUid(uid)
                        .endPreconditions()
                        .build())
                .build();
    }
}
