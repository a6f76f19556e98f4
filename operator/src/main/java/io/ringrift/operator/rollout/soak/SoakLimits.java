package io.ringrift.operator.rollout.soak;

import io.ringrift.operator.api.Durations;
import io.ringrift.operator.api.RolloutSpec;
import java.time.Duration;

/** What a soak of some length tolerates. The times shrink with it, so that a short soak is as strict as a long one. */
public record SoakLimits(Duration length, int maxIncidents) {
    public static SoakLimits of(RolloutSpec spec) {
        return new SoakLimits(Durations.parse(spec.soak()), spec.knownMaxIncidents());
    }

    /** Stage 0 has nothing to prove, and stage 1 keeps its polling as a fallback. So stage 1 waits only for the gates. */
    public static boolean delaysNextStage(int stage) {
        return stage > 0;
    }

    /** For how long on end a gate may fail: a node restarts, or a leader is followed by the next. */
    public Duration longestTrouble() {
        return fraction(10, Duration.ZERO, Duration.ofMinutes(5));
    }

    public Duration totalTrouble() {
        return fraction(10, Duration.ZERO, Duration.ofMinutes(30));
    }

    /** Incidents that are no further apart count once. */
    public Duration gap() {
        return fraction(30, Duration.ofSeconds(2), Duration.ofMinutes(1));
    }

    private Duration fraction(int parts, Duration least, Duration most) {
        return Duration.ofMillis(Math.clamp(length.toMillis() / parts, least.toMillis(), most.toMillis()));
    }
}
