package io.ringrift.operator.metrics;

import io.ringrift.operator.api.Durations;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.rollout.Gate;
import io.ringrift.operator.rollout.soak.SoakLimits;
import java.time.Instant;
import java.util.Locale;
import java.util.Set;

/** Where a cluster is on its way to the stage that its resource asks for. */
enum RolloutStanding {
    /** It is there. */
    SETTLED,
    /** Healthy, and the soak is not over, or a gate of the user's own has not agreed. */
    SOAKING,
    /** The soak does not end, or is over: something has to become healthy before it goes on. */
    WAITING,
    /** Agents are being given another stage, or other voters. */
    MOVING,
    /** Held by the annotation {@code ringrift.io/rollout}. */
    PAUSED,
    /** The resource is refused, or the operator fails: it stands where it is. */
    HELD,
    /** It is scaled to zero, or starts again. */
    STOPPED,
    /** A step has failed: it went back, or stands there where the resource wants that, and no retry has succeeded yet. */
    FAILED;

    /** Why the operator does nothing about a cluster, as the condition Degraded says it. */
    private static final Set<String> HOLDING = Set.of("SpecRefused", "ReconcileFailed");

    /** As the label has it. */
    String token() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** @param status as it is recorded */
    static RolloutStanding of(RingRiftClusterSpec spec, RingRiftClusterStatus status, Instant now) {
        if (status.hasPlannedDowntime()) {
            return STOPPED;
        }
        RolloutStatus rollout = status.rollout();
        if (rollout == null || status.stage() == null) {
            return MOVING;
        }
        if (rollout.failedGeneration() != null) {
            return FAILED;
        }
        boolean moves = rollout.direction() != null;
        if (!moves && status.stage().equals(spec.stage())) {
            return SETTLED;
        }
        if (isHeld(status)) {
            return HELD;
        }
        if (rollout.pausedSince() != null) {
            return PAUSED;
        }
        if (moves || status.stage() > spec.stage()) {
            return status.phase() == Phase.DEGRADED ? FAILED : MOVING;
        }
        return soaks(status.stage(), rollout, spec, now) ? SOAKING : WAITING;
    }

    /** What a resource says that is refused need not even be readable. */
    private static boolean isHeld(RingRiftClusterStatus status) {
        return status.conditions().stream()
                .anyMatch(
                        condition -> "Degraded".equals(condition.getType()) && HOLDING.contains(condition.getReason()));
    }

    /** Somebody who has to agree may take his time. */
    private static boolean soaks(int stage, RolloutStatus rollout, RingRiftClusterSpec spec, Instant now) {
        return rollout.healthySince() != null
                && rollout.unhealthySince() == null
                && (spec.rollout().knownHooks().gate() != null
                        || rollout.waitingFor().contains(Gate.Name.HOLD_WHILE.word())
                        || (SoakLimits.delaysNextStage(stage)
                                && now.isBefore(Instant.parse(rollout.healthySince())
                                        .plus(Durations.parse(spec.rollout().soak())))));
    }
}
