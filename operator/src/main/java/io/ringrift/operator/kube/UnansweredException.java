package io.ringrift.operator.kube;

import io.fabric8.kubernetes.client.KubernetesClientException;

/** The API server has not answered a write yet, which goes on by itself. So far that is nothing to tell of. */
public final class UnansweredException extends KubernetesClientException {
    private static final long serialVersionUID = 1;

    public UnansweredException() {
        super(SlowRequests.SILENCE);
    }
}
