package io.ringrift.operator.status.io;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import java.util.List;
import java.util.Map;

/**
 * Removes the fields of a status that a server-side apply has left, because the operator did not own them. Flux can cause that: it rewrites
 * {@code managedFields} from an earlier read, so a field that was added meanwhile loses its owner.
 */
final class LeftoverFields {
    private LeftoverFields() {}

    /** Returns the stored resource. After an apply, this patch only removes fields, so it takes over none. */
    static RingRiftCluster remove(KubernetesClient client, RingRiftCluster applied, RingRiftClusterStatus wanted) {
        if (wanted.equals(applied.getStatus())) {
            return applied;
        }
        String version = applied.getMetadata().getResourceVersion();
        String patch = client.getKubernetesSerialization()
                .asJson(List.of(replace("/metadata/resourceVersion", version), replace("/status", wanted)));
        return client.resource(applied).subresource("status").patch(PatchContext.of(PatchType.JSON), patch);
    }

    private static Map<String, Object> replace(String path, Object value) {
        return Map.of("op", "replace", "path", path, "value", value);
    }
}
