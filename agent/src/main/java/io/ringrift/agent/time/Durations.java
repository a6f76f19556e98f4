package io.ringrift.agent.time;

import java.time.Duration;

/** The minimum and maximum of durations, which {@link Duration} lacks. Pure. */
public final class Durations {
    private Durations() {}

    /** The shorter of the two, or the earlier. */
    public static Duration min(Duration one, Duration other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    /** The longer of the two, or the later. */
    public static Duration max(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
