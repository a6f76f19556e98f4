package io.ringrift.agent.http.connections;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/** Token buckets: one for each sender, and one for all together. Pure, and not thread-safe. */
public final class RateLimit {
    /** A sender that is forgotten gets a full bucket, but the common one still holds. */
    private static final int MAX_SENDERS = 1_024;

    private final Rate each;
    private final Bucket all;
    private final SequencedMap<String, Bucket> bySender = new LinkedHashMap<>();

    public record Rate(double perSecond, int burst) {}

    public RateLimit(Rate each, Rate together) {
        this.each = each;
        this.all = new Bucket(together);
    }

    /** A sender over its own limit takes nothing from the others, and a refusal costs nothing. */
    public boolean admits(String sender, Duration now) {
        Bucket own = bySender.getOrDefault(sender, new Bucket(each));
        bySender.putLast(sender, own);
        if (bySender.size() > MAX_SENDERS) {
            bySender.pollFirstEntry();
        }
        if (!own.hasOne(now) || !all.hasOne(now)) {
            return false;
        }
        own.add(-1);
        all.add(-1);
        return true;
    }

    /** Undoes one admission. */
    void refund(String sender) {
        bySender.getOrDefault(sender, new Bucket(each)).add(1);
        all.add(1);
    }

    private static final class Bucket {
        private final Rate rate;
        private double left;
        private Duration filledAt = Duration.ZERO;

        Bucket(Rate rate) {
            this.rate = rate;
            this.left = rate.burst();
        }

        boolean hasOne(Duration now) {
            add(now.minus(filledAt).toNanos() / 1e9 * rate.perSecond());
            filledAt = now;
            return left >= 1;
        }

        void add(double amount) {
            left = Math.min(rate.burst(), left + amount);
        }
    }
}
