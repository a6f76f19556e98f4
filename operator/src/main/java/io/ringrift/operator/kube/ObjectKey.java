package io.ringrift.operator.kube;

import io.fabric8.kubernetes.api.model.HasMetadata;

/** Which object on the API server is meant. */
record ObjectKey(String namespace, String kind, String name) {
    static ObjectKey of(HasMetadata object) {
        return new ObjectKey(
                object.getMetadata().getNamespace(),
                object.getKind(),
                object.getMetadata().getName());
    }
}
