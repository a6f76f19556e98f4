package io.ringrift.operator.pool;

import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.api.RingRiftPoolStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * What the scaler carries from one decision to the next. A new operator finds the size and the drains in the status.
 * It starts the clocks anew, which only makes idle pods stay longer.
 *
 * @param desired the last desired size, which holds while the queue cannot be read
 * @param anyBusy whether a pod held work when the queue was last read
 * @param drainingSince when each pod was cordoned to be replaced, or to leave its node
 * @param spare how long each pod has been seen idle and not needed
 * @param starved how long each ready pod has been seen with room beside claimable work
 * @param lastReading empty if the queue could not be read the last time, so that the clocks stand still
 * @param readyInRoll the most pods that were ready since some became outdated
 * @param worked the pods that have been seen busy
 * @param rejections how often in a row pods have ended before they ran
 */
public record ScalerMemory(
        int desired,
        boolean anyBusy,
        Map<String, Instant> drainingSince,
        Map<String, Duration> spare,
        Map<String, Duration> starved,
        Optional<Reading> lastReading,
        int readyInRoll,
        Set<String> worked,
        int rejections) {

    /** When the queue was read, how many items had finished by then, and whether workers outside the pool held any. */
    public record Reading(Instant time, long finished, boolean othersBusy) {}

    public static ScalerMemory of(RingRiftPoolStatus status) {
        Map<String, Instant> draining = new HashMap<>();
        for (DrainingPod pod : status.draining()) {
            if (!DrainingPod.SCALE_IN.equals(pod.reason())) {
                instant(pod.since()).ifPresent(since -> draining.put(pod.pod(), since));
            }
        }
        return new ScalerMemory(
                Objects.requireNonNullElse(status.desiredReplicas(), 0),
                Objects.requireNonNullElse(status.busy(), 0) > 0,
                draining,
                Map.of(),
                Map.of(),
                Optional.empty(),
                0,
                Set.of(),
                0);
    }

    /** Empty if the text is missing or was damaged by hand. */
    private static Optional<Instant> instant(String text) {
        try {
            return Optional.ofNullable(text).map(Instant::parse);
        } catch (DateTimeParseException damaged) {
            return Optional.empty();
        }
    }
}
