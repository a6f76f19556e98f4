package io.ringrift.operator.injection;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.injection.ForeignWorkload.State;
import io.ringrift.operator.injection.io.SidecarInjector;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.testing.FreePorts;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The API servers of the tests reject such strategies, so the StatefulSets here are not stored. */
class UnknownStrategyTest {
    private static final String SPEC = "{stage: 4, workloadRef: {kind: StatefulSet, name: theirs}}";

    @Test
    void adoptionIsRefusedByTheStrategysName() {
        assertThat(state(workload("Recreate", "")))
                .isInstanceOfSatisfying(
                        State.NotPossible.class,
                        refusal -> assertThat(refusal.sentence())
                                .contains("spec.updateStrategy.type Recreate", "RollingUpdate or OnDelete"));
        assertThat(state(workload("OnDelete", ""))).isInstanceOf(State.Invited.class);
    }

    @Test
    void anAgentThatIsThereIsNeitherChangedNorRemoved() {
        StatefulSet adopted = workload("Recreate", "ringrift.io/cluster: demo");
        Config noServer = new ConfigBuilder(Config.empty())
                .withMasterUrl("http://127.0.0.1:" + FreePorts.take())
                .build();

        assertThat(state(adopted)).isInstanceOf(State.Invited.class);
        try (var client = new KubernetesClientBuilder().withConfig(noServer).build()) {
            var injector = new SidecarInjector(client, InstantSource.system());
            for (Injection change :
                    List.of(new Injection.Apply(adopted, adopted), new Injection.Remove(adopted, "{}"))) {
                assertThat(injector.apply(change).orElseThrow().words()).contains("Recreate");
            }
        }
    }

    private static State state(StatefulSet workload) {
        return ForeignWorkload.state(Clusters.cluster(SPEC), Optional.of(workload))
                .orElseThrow();
    }

    private static StatefulSet workload(String strategy, String podLabels) {
        return Serialization.unmarshal("""
                metadata: {name: theirs, annotations: {ringrift.io/inject: demo}}
                spec: {updateStrategy: {type: %s}, template: {metadata: {labels: {%s}}, spec: {}}}
                """.formatted(strategy, podLabels), StatefulSet.class);
    }
}
