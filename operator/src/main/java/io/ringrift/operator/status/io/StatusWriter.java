package io.ringrift.operator.status.io;

import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.kube.Refusals;
import io.ringrift.operator.kube.ResourceWrites;
import io.ringrift.operator.kube.UnansweredException;
import java.net.HttpURLConnection;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Records statuses, each only over the very resource that it was made from: of two operators, or of an operator and a user's
 * edit that it has not seen, the second is turned away.
 */
public final class StatusWriter {
    private static final List<String> DRY_RUN = List.of("All");

    private final ResourceWrites writes;
    private final ResourceWrites trials;
    private final String fieldManager;
    private final OutdatedCrd outdated;

    /** @param fieldManager owns the status */
    public StatusWriter(KubernetesClient client, String fieldManager, InstantSource clock) {
        this.writes = new ResourceWrites(client, clock);
        this.trials = new ResourceWrites(client, clock);
        this.fieldManager = fieldManager;
        this.outdated = new OutdatedCrd(clock);
    }

    /**
     * Records the status.
     *
     * @param recorded gets the stored resource on another thread, however late the API server answers
     * @return the resource as it is stored now
     * @throws StaleException if the resource has changed since it was read
     * @throws UnansweredException if there is no answer yet
     */
    public RingRiftCluster write(
            RingRiftCluster cluster, RingRiftClusterStatus status, Consumer<RingRiftCluster> recorded)
            throws StaleException {

        try {
            return writes.write(cluster, once -> {
                RingRiftCluster written = store(once, cluster, status);
                recorded.accept(written);
                return written;
            });
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_CONFLICT || e.getCode() == HttpURLConnection.HTTP_NOT_FOUND) {
                throw new StaleException(e);
            }
            throw e;
        }
    }

    /** Returns the resource with those fields of its status that an older CRD could not store. */
    public RingRiftCluster completed(RingRiftCluster stored) {
        return outdated.completed(stored);
    }

    public boolean hasOutdatedCrd(RingRiftCluster cluster) {
        return outdated.affects(cluster);
    }

    /** Says that the CRD is outdated, until a dry run shows that it was upgraded. */
    public Optional<String> crdWarning(RingRiftCluster cluster) {
        outdated.nextTrial(cluster).filter(status -> fits(cluster, status)).ifPresent(any -> outdated.forget(cluster));
        return Optional.of(RingRiftCluster.class)
                .filter(any -> hasOutdatedCrd(cluster))
                .map(OutdatedCrd::warning);
    }

    private boolean fits(RingRiftCluster cluster, RingRiftClusterStatus status) {
        try {
            trials.write(cluster, once -> apply(once, cluster, status, DRY_RUN));
            return true;
        } catch (KubernetesClientException notYet) {
            return false;
        }
    }

    private RingRiftCluster store(KubernetesClient client, RingRiftCluster cluster, RingRiftClusterStatus status) {
        try {
            RingRiftCluster stored = LeftoverFields.remove(client, apply(client, cluster, status, List.of()), status);
            outdated.superseded(stored);
            return stored;
        } catch (KubernetesClientException e) {
            if (!Refusals.isAboutUnknownField(e)) {
                throw e;
            }
            RingRiftCluster stored = apply(client, cluster, pruned(client, cluster, status), List.of());
            outdated.remember(stored, status);
            return outdated.completed(stored);
        }
    }

    /**
     * An apply refuses unknown fields, but a JSON patch drops them. The patch is only a dry run, because a later apply
     * could not remove the fields that it had written.
     */
    private static Object pruned(KubernetesClient client, RingRiftCluster cluster, RingRiftClusterStatus status) {
        PatchContext options = new PatchContext.Builder()
                .withPatchType(PatchType.JSON)
                .withDryRun(DRY_RUN)
                .withFieldValidation("Ignore")
                .build();
        return client.genericKubernetesResources(ResourceDefinitionContext.fromResourceType(RingRiftCluster.class))
                .inNamespace(cluster.getMetadata().getNamespace())
                .withName(cluster.getMetadata().getName())
                .subresource("status")
                .patch(
                        options,
                        client.getKubernetesSerialization()
                                .asJson(List.of(Map.of("op", "add", "path", "/status", "value", status))))
                .get("status");
    }

    private RingRiftCluster apply(
            KubernetesClient client, RingRiftCluster cluster, Object status, List<String> dryRun) {
        var request = new RingRiftCluster();
        request.setMetadata(new ObjectMetaBuilder()
                .withNamespace(cluster.getMetadata().getNamespace())
                .withName(cluster.getMetadata().getName())
                .withUid(cluster.getMetadata().getUid())
                .withResourceVersion(cluster.getMetadata().getResourceVersion())
                .build());
        PatchContext options = new PatchContext.Builder()
                .withPatchType(PatchType.SERVER_SIDE_APPLY)
                .withFieldManager(fieldManager)
                .withForce(true)
                .withDryRun(dryRun)
                .build();
        String body = client.getKubernetesSerialization()
                .asJson(Map.of(
                        "apiVersion",
                        request.getApiVersion(),
                        "kind",
                        request.getKind(),
                        "metadata",
                        request.getMetadata(),
                        "status",
                        status));
        return client.resource(request).subresource("status").patch(options, body);
    }

    /** The resource is another one by now: look at it anew. */
    public static final class StaleException extends Exception {
        private static final long serialVersionUID = 1;

        StaleException(Throwable cause) {
            super("the resource has changed since it was read", cause);
        }
    }
}
