package io.ringrift.agent.state.timeline;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import java.io.IOException;
import java.time.Duration;

/**
 * How long finished work items stay while there is space.
 *
 * <p>After a suspension each value is deferred: it is {@link #DEFERRED} plus the time at which the leader is to write
 * the configured value again. Nothing expires under such a value, and snapshots need no new field for it.
 *
 * @param completedMillis applies to cancelled items too
 */
public record Retention(long completedMillis, long failedMillis) {
    /** What a state has until its leader has written the configured values. */
    public static final Retention DEFAULT =
            new Retention(Duration.ofHours(24).toMillis(), Duration.ofDays(7).toMillis());

    /** More than a century, which no configuration allows. */
    private static final long DEFERRED = 1L << 42;

    /** The queue was off between these times, so nothing is to expire for as long again. */
    public Retention deferred(long since, long now) {
        return new Retention(deferred(completedMillis, since, now), deferred(failedMillis, since, now));
    }

    private static long deferred(long present, long since, long now) {
        long leftOfEarlier = Math.max(0, present - DEFERRED - since);
        return DEFERRED + now + (now - since) + leftOfEarlier;
    }

    public long of(boolean failed) {
        return failed ? failedMillis : completedMillis;
    }

    public boolean isDeferred() {
        return Math.max(completedMillis, failedMillis) >= DEFERRED;
    }

    /** What is to apply now if {@code wanted} is configured. A deferral lasts no longer than the wanted retention. */
    public Retention towards(Retention wanted, long now) {
        return new Retention(
                towards(completedMillis, wanted.completedMillis, now), towards(failedMillis, wanted.failedMillis, now));
    }

    private static long towards(long present, long wanted, long now) {
        return present - DEFERRED > now ? Math.min(present, DEFERRED + now + wanted) : wanted;
    }

    public void write(Encoder out) throws IOException {
        out.number(completedMillis).number(failedMillis);
    }

    public static Retention read(Decoder in) throws IOException {
        return new Retention(in.number(), in.number());
    }
}
