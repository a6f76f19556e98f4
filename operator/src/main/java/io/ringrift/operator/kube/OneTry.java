package io.ringrift.operator.kube;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.NamespacedKubernetesClient;
import io.fabric8.kubernetes.client.RequestConfig;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import java.time.Duration;
import java.util.function.Function;

/**
 * A client whose requests are made once. By itself a client repeats what was answered with 429 or 5xx for up to 19 seconds, also where the answer
 * is a judgement; whoever looks at a cluster again soon has no use for that. Thread-safe.
 */
public final class OneTry {
    private final KubernetesClient client;
    private final RequestConfig once;

    OneTry(KubernetesClient client) {
        this(client, Duration.ofMillis(client.getConfiguration().getRequestTimeout()));
    }

    public OneTry(KubernetesClient client, Duration timeout) {
        this.client = client;
        this.once = new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                .withRequestRetryBackoffLimit(0)
                .withRequestTimeout(Math.toIntExact(timeout.toMillis()))
                .build();
    }

    public <T> T call(Function<NamespacedKubernetesClient, T> request) {
        return client.adapt(NamespacedKubernetesClient.class)
                .withRequestConfig(once)
                .call(request::apply);
    }
}
