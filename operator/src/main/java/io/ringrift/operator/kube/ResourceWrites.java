package io.ringrift.operator.kube;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringrift.operator.api.RingRiftCluster;
import java.time.InstantSource;
import java.util.function.Function;
import java.util.function.Supplier;

/** Writes to RingRiftClusters themselves, without waiting long for an answer: see {@link SlowRequests}. Thread-safe. */
public final class ResourceWrites {
    private final OneTry client;
    private final SlowRequests requests;

    /** One for each kind of write: a slow request's failure is told to whoever makes the next. */
    public ResourceWrites(KubernetesClient client, InstantSource clock) {
        this.client = new OneTry(client, ObjectWrites.TIMEOUT);
        this.requests = new SlowRequests(clock);
    }

    /**
     * Returns the resource as it is stored afterwards.
     *
     * @param request runs on another thread, and needs a precondition, because a slow one may have ended just before it
     * @throws UnansweredException if there is no answer yet
     * @throws KubernetesClientException if this write or the slow one before it failed, or has had no answer for long
     */
    public RingRiftCluster write(RingRiftCluster cluster, Function<KubernetesClient, RingRiftCluster> request) {
        ObjectKey object = ObjectKey.of(cluster);
        Supplier<RingRiftCluster> once = () -> client.call(request::apply);
        requests.settle(object);
        return requests.call(object, once)
                .orElseThrow(() -> requests.hasWaited(object, SlowRequests.WORTH_TELLING)
                        ? new KubernetesClientException(SlowRequests.SILENCE)
                        : new UnansweredException());
    }
}
