package io.ringrift.operator.observation;

import java.time.Duration;
import java.util.Optional;

/**
 * An agent's CPU limit has held it back for some time. It has no exact duration, so that it does not change with every
 * report.
 *
 * @param lasting for longer than a start takes under a low limit
 */
public record CpuShortage(long limitMillicores, boolean lasting) {
    private static final Duration NOTICEABLE = Duration.ofSeconds(15);
    private static final Duration LASTING = Duration.ofMinutes(2);

    /** Empty if that is too brief to explain anything. */
    public static Optional<CpuShortage> of(long limitMillicores, Duration shortFor) {
        return Optional.of(new CpuShortage(limitMillicores, shortFor.compareTo(LASTING) >= 0))
                .filter(any -> shortFor.compareTo(NOTICEABLE) >= 0);
    }
}
