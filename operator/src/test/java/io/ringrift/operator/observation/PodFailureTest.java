package io.ringrift.operator.observation;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PodFailureTest {
    private static final Instant END = Instant.parse("2026-01-01T01:00:00Z");
    private static final String KILLED = "{terminated: {exitCode: 137, reason: OOMKilled, finishedAt: '" + END + "'}}";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Usage of EmptyDir volume \"scratch\" exceeds the limit \"10Mi\". ",
                "Pod ephemeral local storage usage exceeds the total limit of containers 10Mi. ",
                "Container w exceeded its local ephemeral storage limit \"10Mi\". "
            })
    void anEvictionForThePodsOwnLimitsIsChargedInTheKubeletsWords(String message) {
        PodFailure failure = PodFailure.ofEviction(evicted(message)).orElseThrow();
        assertThat(failure.reason()).endsWith(message.strip());
        assertThat(failure.since()).isBetween(END.minusSeconds(60), END.minusSeconds(1));
        assertThat(failure.until()).contains(END.plusSeconds(1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "The node was low on resource: ephemeral-storage. Threshold quantity: 1Gi, available: 3Mi. Container w was using 9Gi, request is 0, has larger consumption of ephemeral-storage. ",
                "The node was low on resource: memory. Container w was using 9Gi, which exceeds its request of 1Gi. ",
                "Pod was rejected: The node had condition: [DiskPressure]. "
            })
    void nodePressureIsNot(String message) {
        assertThat(PodFailure.ofEviction(evicted(message))).isEmpty();
    }

    @Test
    void aCrashLoopIsChargedOnlyIfNoContainerCouldStillRunTheWork() {
        String crashed =
                "{name: w, restartCount: 2, state: {waiting: {reason: CrashLoopBackOff}}, lastState: " + KILLED + "}";
        assertThat(PodFailure.ofCrashLoop(pod("containerStatuses: [" + crashed + "]"))
                        .orElseThrow()
                        .reason())
                .contains("OOMKilled");

        Pod withSidecar =
                pod("containerStatuses: [" + crashed + ", {name: other, restartCount: 0, state: {running: {}}}]");
        assertThat(PodFailure.isCrashLooping(withSidecar)).isTrue();
        assertThat(PodFailure.ofCrashLoop(withSidecar)).isEmpty();
        assertThat(PodFailure.ofCrashLoop(pod("phase: Pending"))).isEmpty();
    }

    private static Pod evicted(String message) {
        return pod("phase: Failed, reason: Evicted, message: '" + message + "', containerStatuses: [{name: w, state: "
                + KILLED + "}]");
    }

    private static Pod pod(String status) {
        return Serialization.unmarshal(
                "metadata: {name: p, creationTimestamp: '2026-01-01T00:00:00Z'}\nstatus: {" + status + "}", Pod.class);
    }
}
