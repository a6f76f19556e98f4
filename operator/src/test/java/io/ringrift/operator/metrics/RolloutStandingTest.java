package io.ringrift.operator.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.RingRiftCluster;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RolloutStandingTest {
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

    /** The soak is an hour, the wanted stage 2; the statuses are as the operator records them. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            settled | {stage: 2, phase: Stable, rollout: {healthySince: '2026-01-01T01:00:00Z'}}
            settled | {stage: 2, phase: Degraded, rollout: {}}
            settled | {stage: 2, phase: Paused, rollout: {pausedSince: '2026-01-01T11:00:00Z'}}
            soaking | {stage: 1, phase: Soaking, rollout: {healthySince: '2026-01-01T11:30:00Z'}}
            waiting | {stage: 0, phase: Soaking, rollout: {healthySince: '2026-01-01T11:30:00Z'}}
            waiting | {stage: 1, phase: Soaking, rollout: {}}
            waiting | {stage: 1, phase: Soaking, rollout: {healthySince: '2026-01-01T11:30:00Z', unhealthySince: '2026-01-01T11:59:00Z'}}
            waiting | {stage: 1, phase: Soaking, rollout: {healthySince: '2026-01-01T10:59:00Z'}}
            moving  | {stage: 1, phase: Canary, rollout: {direction: Up, from: 1, to: 2}}
            moving  | {stage: 3, phase: RollingBack, rollout: {direction: Down, from: 3, to: 2}}
            moving  | {phase: Pending}
            paused  | {stage: 1, phase: Paused, rollout: {direction: Up, pausedSince: '2026-01-01T11:00:00Z'}}
            held    | {stage: 1, phase: Degraded, rollout: {}, conditions: [{type: Degraded, status: 'True', reason: SpecRefused}]}
            held    | {stage: 1, phase: Degraded, rollout: {direction: Up}, conditions: [{type: Degraded, status: 'True', reason: ReconcileFailed}]}
            failed  | {stage: 1, phase: Degraded, rollout: {direction: Up}, conditions: [{type: Degraded, status: 'True', reason: RolloutFailed}]}
            failed  | {stage: 1, phase: Degraded, rollout: {failedGeneration: 7, failure: why}}
            failed  | {stage: 1, phase: RollingBack, rollout: {direction: Rollback, failedGeneration: 7}}
            """)
    void isWhatTheStatusSays(String expected, String status) {
        var cluster = Serialization.unmarshal(
                "apiVersion: ringrift.io/v1alpha1\nkind: RingRiftCluster\nspec: {stage: 2, rollout: {soak: 1h}}\nstatus: "
                        + status,
                RingRiftCluster.class);
        assertThat(RolloutStanding.of(cluster.getSpec(), cluster.getStatus(), NOON)
                        .token())
                .isEqualTo(expected);
    }
}
