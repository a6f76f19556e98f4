package io.ringrift.agent.time;

import java.time.Duration;

/** Arithmetic that {@link Duration} lacks. Pure. */
public final class Durations {
    private Durations() {}

    /** The shorter of the two, or the earlier. */
    public static Duration min(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    /** For times below 292 years on busy paths, because {@link Duration#dividedBy(long)} computes with BigDecimal. */
    public static Duration divide(Duration time, long divisor) {
        return Duration.ofNanos(time.toNanos() / divisor);
    }

    /** The longer of the two, or the later. */
    public static Duration max(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
