package io.ringrift.operator.testing;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.ringrift.operator.model.Labels;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Stands in for the kubelets and workers of pool pods: each becomes ready, claims an item, and ends when evicted. */
public final class FakePoolNodes implements ResourceEventHandler<Pod>, AutoCloseable {
    private static final String READY = """
            {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}""";

    private final KubernetesClient client;
    private final FakeQueue queue;
    private final Set<String> running = ConcurrentHashMap.newKeySet();
    private final AtomicInteger created = new AtomicInteger();
    private final AtomicInteger interrupted = new AtomicInteger();
    private final SharedIndexInformer<Pod> informer;

    public FakePoolNodes(KubernetesClient client, String namespace, FakeQueue queue) {
        this.client = client;
        this.queue = queue;
        this.informer =
                client.pods().inNamespace(namespace).withLabel(Labels.POOL).inform(this);
    }

    /** How many pods there are. */
    public int pods() {
        return running.size();
    }

    public int created() {
        return created.get();
    }

    /** How many pods were evicted while they held work or could have claimed some. */
    public int interrupted() {
        return interrupted.get();
    }

    public void finishAll() {
        running.forEach(queue::finish);
    }

    @Override
    public void onAdd(Pod pod) {
        created.incrementAndGet();
        running.add(pod.getMetadata().getName());
        resource(pod).subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE), READY);
        queue.claim(pod.getMetadata().getName());
    }

    @Override
    public void onUpdate(Pod before, Pod pod) {
        if (pod.isMarkedForDeletion() && !before.isMarkedForDeletion()) {
            if (!queue.leave(pod.getMetadata().getName())) {
                interrupted.incrementAndGet();
            }
            resource(pod).withGracePeriod(0).delete();
        }
    }

    @Override
    public void onDelete(Pod pod, boolean finalStateUnknown) {
        running.remove(pod.getMetadata().getName());
    }

    @Override
    public void close() {
        informer.close();
    }

    private PodResource resource(Pod pod) {
        return client.pods()
                .inNamespace(pod.getMetadata().getNamespace())
                .withName(pod.getMetadata().getName());
    }
}
