package io.ringrift.operator.injection;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.observation.PodObservation;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StuckPodsTest {
    private static final String OBJECTS = """
            metadata: {name: theirs, uid: owner, generation: 2}
            spec: {updateStrategy: {type: RollingUpdate, rollingUpdate: {partition: 0}}}
            status: {observedGeneration: 2, updateRevision: new, currentRevision: old, currentReplicas: 3}
            ---
            metadata:
              name: theirs-2
              creationTimestamp: '2030-01-01T00:00:00Z'
              labels: {controller-revision-hash: old}
              ownerReferences: [{uid: owner}]
            status:
              startTime: '2030-01-01T00:00:00Z'
              conditions: [{type: Ready, status: 'False', lastTransitionTime: '2030-01-01T00:00:01Z'}]
              initContainerStatuses: [{name: ringrift-agent, ready: false, restartCount: 4}]
            """;

    @Test
    void anOutdatedPodWhoseAgentNeverBecameReadyMayGo() {
        assertThat(of(OBJECTS).neverReady()).extracting(PodObservation::name).containsExactly("theirs-2");
    }

    @Test
    void belowThePartitionItMayGoIfItWouldReturnWithAnotherTemplate() {
        assertThat(of(OBJECTS.replace("partition: 0", "partition: 3").replace("hash: old", "hash: typo"))
                        .neverReady())
                .hasSize(1);
    }

    @Test
    void oneThatWasReadyIsLeftToItsOwner() {
        StuckPods stuck = of(OBJECTS.replace("00:00:01Z", "09:00:00Z"));

        assertThat(stuck.neverReady()).isEmpty();
        assertThat(stuck.crashing()).hasSize(1);
    }

    @Test
    void oneWhoseVolumesAreBeingRestoredStays() {
        assertThat(of(OBJECTS + "spec: {initContainers: [{name: restore-wait}]}\n")
                        .neverReady())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "type: RollingUpdate, type: OnDelete",
        "partition: 0, partition: 3",
        "{partition: 0}, null",
        "observedGeneration: 2, observedGeneration: 1",
        "hash: old, hash: new",
        "[{uid: owner}], [{uid: another}]",
        "ready: false, ready: true"
    })
    void nothingElseOfTheOwnersIsTouched(String before, String after) {
        assertThat(of(OBJECTS.replace(before, after)).neverReady()).isEmpty();
    }

    private static StuckPods of(String objects) {
        String[] yaml = objects.split("---\n", -1);
        return StuckPods.of(
                Serialization.unmarshal(yaml[0], StatefulSet.class),
                Stream.of(Serialization.unmarshal(yaml[1], Pod.class)));
    }
}
