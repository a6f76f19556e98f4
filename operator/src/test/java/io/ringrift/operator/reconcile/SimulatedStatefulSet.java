package io.ringrift.operator.reconcile;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.injection.ForeignWorkload;
import io.ringrift.operator.injection.Injection;
import io.ringrift.operator.model.Digest;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** An adopted StatefulSet and Kubernetes' controller, whose rolling update waits only for the readiness of updated pods. */
final class SimulatedStatefulSet {
    private static final String REVISION = "controller-revision-hash";

    final StatefulSet stored;
    private final Map<String, PodTemplateSpec> revisions = new HashMap<>();

    SimulatedStatefulSet(int replicas) {
        stored = Serialization.unmarshal("""
                metadata: {name: demo, uid: theirs, generation: 1, annotations: {ringrift.io/inject: demo}}
                spec:
                  replicas: %d
                  updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}
                  template: {metadata: {}, spec: {}}
                status: {}
                """.formatted(replicas), StatefulSet.class);
    }

    int partition() {
        return stored.getSpec().getUpdateStrategy().getRollingUpdate().getPartition();
    }

    void apply(Injection change) {
        change.partitionPatch().map(new ObjectMapper()::<JsonNode>valueToTree).ifPresent(patch -> {
            String saved = patch.at("/metadata/annotations")
                    .get(Injection.OWNERS_PARTITION)
                    .textValue();
            stored.getMetadata().getAnnotations().compute(Injection.OWNERS_PARTITION, (key, old) -> saved);
            stored.getSpec()
                    .getUpdateStrategy()
                    .getRollingUpdate()
                    .setPartition(patch.at("/spec/updateStrategy/rollingUpdate/partition")
                            .intValue());
        });
        change.template()
                .ifPresent(
                        wanted -> stored.getSpec().setTemplate(wanted.getSpec().getTemplate()));
    }

    /** Creates the missing pods, and deletes at most one outdated pod. */
    void control(SimulatedCluster world) {
        if (!ForeignWorkload.hasAgentOf("demo", stored)) {
            return;
        }
        StatefulSetStatus status = stored.getStatus();
        String update = Digest.ofJson(stored.getSpec().getTemplate());
        revisions.put(update, stored.getSpec().getTemplate());
        status.setUpdateRevision(update);
        status.setObservedGeneration(1L);
        int replicas = stored.getSpec().getReplicas();
        Set<String> before = Set.copyOf(world.pods.keySet());
        for (int ordinal = 0; ordinal < replicas; ordinal++) {
            String revision = ordinal < partition() ? status.getCurrentRevision() : update;
            world.pods.computeIfAbsent("demo-" + ordinal, name -> {
                Pod pod = world.pod(name, revisions.get(revision));
                pod.getMetadata().getLabels().put(REVISION, revision);
                pod.addOwnerReference(stored);
                return pod;
            });
        }
        for (int ordinal = replicas - 1; ordinal >= 0; ordinal--) {
            String name = "demo-" + ordinal;
            if (!update.equals(world.pods.get(name).getMetadata().getLabels().get(REVISION))) {
                if (ordinal >= partition()) {
                    world.delete(name);
                }
                return;
            }
            if (!before.contains(name) || !world.runs(name)) {
                return;
            }
        }
        status.setCurrentRevision(update);
    }
}
