package io.ringrift.operator.podupdate;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.model.VolumeRestore;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.workload.DesiredStatefulSet;
import io.ringrift.operator.workload.PodTemplate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ForeignPodsTest {
    private static final String SPEC = "{stage: 4, storage: {size: 1Gi}}";

    private static RollView view(ClusterModel ofPods, ClusterModel now) {
        return view(now, name -> pod(ofPods, name));
    }

    private static RollView view(ClusterModel now, Function<String, Pod> pods) {
        StatefulSet workload = DesiredStatefulSet.of(now);
        var seen = new ClusterObservation(now.members(), Map.of(), Map.of());
        return RollView.of(now, Optional.of(workload), now.members().stream().map(pods), seen, 4, Optional.empty())
                .withTemplateKnown(true);
    }

    private static Pod pod(ClusterModel model, String name) {
        return new PodBuilder()
                .withNewMetadataLike(PodTemplate.of(model).getMetadata())
                .withName(name)
                .withUid(name)
                .withCreationTimestamp(Instant.EPOCH.toString())
                .endMetadata()
                .withSpec(PodTemplate.of(model).getSpec())
                .build();
    }

    @Test
    void podsFromAnotherNamespaceAllGoAtOnce() {
        RingRiftCluster original = Clusters.cluster(SPEC);
        original.getMetadata().setNamespace("old");
        RollView view = view(ClusterModel.of(original, Clusters.IMAGE), Clusters.model(SPEC));

        assertThat(view.progress().underWay()).isTrue();
        assertThat(RollPlanner.next(view, Instant.EPOCH)).isInstanceOfSatisfying(RollStep.Evict.class, evict -> {
            assertThat(evict.pods()).hasSize(3);
            assertThat(evict.why()).contains("another cluster's name");
        });
    }

    @Test
    void noPodGoesWhileVeleroFillsTheVolumesOfOne() {
        RingRiftCluster original = Clusters.cluster(SPEC);
        original.getMetadata().setNamespace("old");
        ClusterModel old = ClusterModel.of(original, "ringrift/agent:older");
        RollView filling = view(Clusters.model(SPEC), name -> restored(pod(old, name), !name.equals("demo-1")));
        RollView filled = view(Clusters.model(SPEC), name -> restored(pod(old, name), true));

        assertThat(RollPlanner.next(filling, Instant.EPOCH))
                .isInstanceOfSatisfying(
                        RollStep.Wait.class, wait -> assertThat(wait.reason()).contains("Velero", "demo-1"));
        assertThat(RollPlanner.next(filled, Instant.EPOCH)).isInstanceOf(RollStep.Evict.class);
        assertThat(VolumeRestore.agentImage(List.of(restored(pod(old, "demo-0"), false))))
                .contains("ringrift/agent:older");
    }

    private static Pod restored(Pod pod, boolean filled) {
        String state = filled ? "{terminated: {exitCode: 0}}" : "{running: {}}";
        return new PodBuilder(pod)
                .editSpec()
                .addToInitContainers(
                        0, new ContainerBuilder().withName("restore-wait").build())
                .endSpec()
                .withStatus(Serialization.unmarshal(
                        "initContainerStatuses: [{name: restore-wait, restartCount: 0, state: " + state + "}]",
                        PodStatus.class))
                .build();
    }

    @Test
    void podsThatUseTheirDisksRollAsUsualAfterAConsent() {
        ClusterModel consenting = Clusters.model("{stage: 4, storage: {size: 1Gi}, takeOverDisksOf: old/demo}");
        RollView view = view(Clusters.model(SPEC), consenting);

        assertThat(view.foreign()).isEmpty();
        assertThat(view.outdatedMembers()).hasSize(3);
    }
}
