package io.ringrift.operator.observation;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.model.Clusters;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pods that Kubernetes does not call ready. */
class StandbyTest {
    private static final String NOT_AWAITED = "{stage: 0, awaitReadiness: false}";
    private static final String RUNS = "started: true, state: {running: {startedAt: '2026-01-01T00:00:07Z'}}";

    @Test
    void countAsReadyOnlyWhereTheResourceSaysSo() {
        assertThat(seen("{stage: 0}", pod(true, RUNS), true).ready()).isFalse();

        PodObservation standby = seen(NOT_AWAITED, pod(true, RUNS), true);
        assertThat(standby.standsBy()).isTrue();
        assertThat(standby.startedSince()).contains(Instant.parse("2026-01-01T00:00:07Z"));
    }

    @Test
    void anEarlierCrashIsNoTroubleOnceTheContainerRunsAgain() {
        Pod restarted = pod(true, RUNS + ", restartCount: 1, lastState: {terminated: {exitCode: 1}}");
        assertThat(seen(NOT_AWAITED, restarted, true).trouble()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "started: false, state: {running: {startedAt: '2026-01-01T00:00:07Z'}}",
                "started: false, state: {waiting: {reason: CrashLoopBackOff}}",
                "started: false, restartCount: 0, state: {terminated: {exitCode: 0}}"
            })
    void aWorkloadThatHasNotStartedIsNoStandby(String workload) {
        assertThat(seen(NOT_AWAITED, pod(true, workload), true).ready()).isFalse();
    }

    @Test
    void theAgentHasToBeReady() {
        assertThat(seen(NOT_AWAITED, pod(false, RUNS), true).ready()).isFalse();
    }

    /** Such as one on a dead node. Pods that never worked would all be replaced at once. */
    @Test
    void oneWhoseAgentIsSilentIsNotReadyButHasWorked() {
        PodObservation silent = seen(NOT_AWAITED, pod(true, RUNS), false);
        assertThat(silent.ready()).isFalse();
        assertThat(silent.waitsFor()).contains("its agent does not answer");
        assertThat(silent.everReady()).isTrue();
    }

    private static PodObservation seen(String spec, Pod pod, boolean answers) {
        return PodObservation.of(pod, Clusters.model(spec).spec(), answers);
    }

    private static Pod pod(boolean agentReady, String workload) {
        return Serialization.unmarshal(
                """
                metadata: {name: p, creationTimestamp: '2026-01-01T00:00:00Z'}
                spec: {}
                status:
                  conditions: [{type: Ready, status: 'False'}]
                  initContainerStatuses:
                  - {name: prepare, restartCount: 0, state: {terminated: {exitCode: 0}}}
                  - {name: ringrift-agent, ready: AGENT, started: true, restartCount: 0,
                     state: {running: {startedAt: '2026-01-01T00:00:02Z'}}}
                  containerStatuses: [{name: w, ready: false, WORKLOAD}]
                """.replace("AGENT", String.valueOf(agentReady)).replace("WORKLOAD", workload), Pod.class);
    }
}
