package io.ringrift.agent.time;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * The smallest and the largest value of the current period and the one before it, so a value is remembered for one to
 * two periods. Times are nanoseconds of a monotonic clock. Not thread-safe.
 */
public final class RecentRange {
    private final long periodNanos;
    private long sinceNanos;
    private Range current = new Range();
    private Range previous = new Range();

    private static final class Range {
        private long min = Long.MAX_VALUE;
        private long max = Long.MIN_VALUE;
    }

    public RecentRange(Duration period) {
        periodNanos = period.toNanos();
    }

    public void add(long value, long nowNanos) {
        advance(nowNanos);
        current.min = Math.min(current.min, value);
        current.max = Math.max(current.max, value);
    }

    public OptionalLong min(long nowNanos) {
        advance(nowNanos);
        long min = Math.min(current.min, previous.min);
        return min == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(min);
    }

    public OptionalLong max(long nowNanos) {
        advance(nowNanos);
        long max = Math.max(current.max, previous.max);
        return max == Long.MIN_VALUE ? OptionalLong.empty() : OptionalLong.of(max);
    }

    private void advance(long nowNanos) {
        // The clock's origin is arbitrary, so the first reading may be negative.
        long age = Math.abs(nowNanos - sinceNanos);
        if (age >= periodNanos) {
            previous = age < 2 * periodNanos ? current : new Range();
            current = new Range();
            sinceNanos = nowNanos;
        }
    }
}
