package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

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

/** An adopted StatefulSet and Kubernetes' controller, which asks nobody before it deletes a pod. */
final class SimulatedStatefulSet {
    private static final String REVISION = "controller-revision-hash";

    private static final String RELEASE = "release";

    final StatefulSet stored;
    private int release;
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

    void setPartition(int partition) {
        stored.getSpec().getUpdateStrategy().getRollingUpdate().setPartition(partition);
    }

    void invite(boolean invited) {
        stored.getMetadata().setAnnotations(invited ? Map.of(ForeignWorkload.INVITATION, "demo") : Map.of());
    }

    /** The owner deploys a new release. */
    void deploy() {
        release++;
        setTemplate(stored.getSpec().getTemplate());
    }

    boolean runsLastRelease(Pod pod) {
        return pod.getMetadata().getLabels().get(RELEASE).equals("" + release);
    }

    void apply(Injection change) {
        assertThat(change).isInstanceOfSatisfying(Injection.Apply.class, apply -> {
            assertThat(apply.wanted().getSpec().getUpdateStrategy()).isNull();
            setTemplate(apply.wanted().getSpec().getTemplate());
        });
    }

    private void setTemplate(PodTemplateSpec template) {
        stored.getSpec()
                .setTemplate(template.edit()
                        .editMetadata()
                        .addToLabels(RELEASE, "" + release)
                        .endMetadata()
                        .build());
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
            String revision = ordinal < Injection.partition(stored) ? status.getCurrentRevision() : update;
            world.pods.computeIfAbsent("demo-" + ordinal, name -> {
                Pod pod = world.pod(name, revisions.get(revision));
                pod.getMetadata().getLabels().put(REVISION, revision);
                pod.addOwnerReference(stored);
                return pod;
            });
        }
        boolean ordered = !"Parallel".equals(stored.getSpec().getPodManagementPolicy());
        if (ordered && !world.pods.keySet().stream().allMatch(world::isReady)) {
            return;
        }
        for (int ordinal = replicas - 1; ordinal >= 0; ordinal--) {
            String name = "demo-" + ordinal;
            if (!update.equals(world.pods.get(name).getMetadata().getLabels().get(REVISION))) {
                if (ordinal >= Injection.partition(stored)) {
                    world.delete(name);
                }
                return;
            }
            if (!before.contains(name) || !world.isReady(name)) {
                return;
            }
        }
        status.setCurrentRevision(update);
    }
}
