package io.ringrift.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.RolloutStatusBuilder;
import io.ringrift.operator.status.Health.Pods;
import io.ringrift.operator.status.Health.State;
import io.ringrift.operator.status.pods.BrokenPod;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    @ParameterizedTest
    @CsvSource(textBlock = """
            Soaked,           Restarted,       flapped,                SOAKING,      CURRENT,  0,  SOAKING
            Soaked,           Restarted,       flapped,                SOAKING,      CHANGING, 0,  MOVING
            Soaked,           Restarted,       flapped,                SOAKING,      BROKEN,   0,  FAILED
            Ready,            PodsNotReady,    not scheduled,          DEGRADED,     CURRENT,  99, NOT_READY
            Ready,            Starting,        gates pass,             VERIFYING,    CURRENT,  0,  NOT_READY
            PodsUpdated,      Rolling,         a job,                  PENDING,      BUSY,     14, MOVING
            PodsUpdated,      Rolling,         a job,                  PENDING,      BUSY,     15, WAITING
            PodsUpdated,      ScalingIn,       a job,                  PENDING,      BUSY,     0,  WAITING
            PodsUpdated,      Rolling,         the stage,              VERIFYING,    HELD,     0,  WAITING
            PodsUpdated,      Rolling,         the stage,              ROLLING_BACK, HELD,     0,  MOVING
            TemplateAccepted, TemplateRefused, exceeded quota,         DEGRADED,     CHANGING, 0,  FAILED
            VolumesCurrent,   Growing,         the driver,             SOAKING,      CURRENT,  0,  MOVING
            VolumesCurrent,   GrowthRefused,   the class,              SOAKING,      CURRENT,  0,  FAILED
            """)
    void judgesAnUnmetCondition(
            String type, String reason, String message, Phase phase, Pods pods, int seconds, State expected) {
        var conditions = new Conditions(List.of(), 1, START);
        conditions.put(type, false, reason, message);
        conditions.put(RolledOutCondition.TYPE, false, reason, message);
        RingRiftClusterStatus status = RingRiftClusterStatus.UNKNOWN
                .withPhase(phase)
                .withRollout(RolloutStatusBuilder.builder().build())
                .withConditions(conditions.list());

        assertThat(Health.of(status, pods, Set.of(), START.plusSeconds(seconds)).state())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            waiting: {reason: ContainerCreating},          0, 999, false
            waiting: {reason: CreateContainerConfigError}, 0, 999, false
            waiting: {reason: ImagePullBackOff},           0, 29,  false
            waiting: {reason: ErrImagePull},               0, 31,  true
            waiting: {reason: InvalidImageName},           0, 0,   true
            waiting: {reason: CrashLoopBackOff},           2, 999, false
            terminated: {exitCode: 1},                     3, 40,  true
            running: {},                                   9, 999, false
            """)
    void aPodThatMayStillStartIsNotBroken(String state, int restarts, int seconds, boolean broken) {
        Pod pod = Serialization.unmarshal("""
                metadata: {name: demo-0}
                status: {startTime: '%s', containerStatuses: [{name: w, restartCount: %d, state: {%s}}]}
                """.formatted(START, restarts, state), Pod.class);

        assertThat(BrokenPod.from(pod, name -> true)
                        .filter(START.plusSeconds(seconds)::isAfter)
                        .isPresent())
                .isEqualTo(broken);
    }
}
