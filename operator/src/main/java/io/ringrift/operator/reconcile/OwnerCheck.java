package io.ringrift.operator.reconcile;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.kube.OneTry;
import io.ringrift.operator.model.ClusterModel;
import java.util.function.Supplier;

/**
 * Keeps a reconciliation that outlasts its resource from writing objects. Each write names the resource as the owner,
 * so the garbage collector would remove what a deletion with {@code --cascade=orphan} has just spared. Thread-safe.
 */
final class OwnerCheck {
    private final OneTry client;

    /** The resource was deleted after its reconciliation began. */
    static final class DeletedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    OwnerCheck(OneTry client) {
        this.client = client;
    }

    /**
     * Makes the write if the resource still exists. The API server is asked, because the cache may lag behind it.
     *
     * @throws DeletedException if it does not
     * @throws KubernetesClientException if the API server is not well
     */
    <T> T write(ClusterModel model, Supplier<T> write) {
        RingRiftCluster owner = client.call(once -> once.resources(RingRiftCluster.class)
                .inNamespace(model.namespace())
                .withName(model.name())
                .get());
        if (owner == null
                || owner.isMarkedForDeletion()
                || !owner.getMetadata().getUid().equals(model.uid())) {
            throw new DeletedException();
        }
        return write.get();
    }
}
