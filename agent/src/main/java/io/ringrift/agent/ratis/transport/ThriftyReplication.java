package io.ringrift.agent.ratis.transport;

import io.ringrift.agent.raft.authority.ConnectionLoss;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Thrifty replication: while entries follow each other closely, only the followers that complete the leader's majority get each at once. The others get
 * several in one message, with one sync of their disk. It only ever delays a message, by {@link #LONGEST} at most; what is committed is Raft's decision.
 *
 * <p>Followers come first in the order in which they stand for election ({@link ConnectionLoss}), so the first to stand has the whole log. One that is
 * slower than a later one, or does not answer, stands in for nobody. Moments are nanoseconds of one clock that never goes back. Thread-safe.
 */
public final class ThriftyReplication {
    /** The longest time between two messages to a follower that lacks entries. */
    public static final Duration LONGEST = Duration.ofMillis(10);

    private static final long LONGEST_NANOS = LONGEST.toNanos();

    /** A new round trip counts for an eighth, as in TCP. */
    private static final int SMOOTHING = 8;

    private final List<Follower> followers = new ArrayList<>();

    /** The follower on this node, which counts once it has joined. */
    public Follower follower(String nodeId) {
        return new Follower(nodeId);
    }

    /** One follower, to which at most one message with entries is under way. */
    public final class Follower {
        private final String nodeId;
        private long sentNanos;
        private long roundTripNanos;
        private boolean underWay;
        private boolean keepsUp;

        private Follower(String nodeId) {
            this.nodeId = nodeId;
        }

        /** The leader begins to send to it. */
        public void join() {
            synchronized (ThriftyReplication.this) {
                followers.add(this);
                followers.sort(Comparator.comparing(each -> each.nodeId));
            }
        }

        /** How many nanoseconds the entries that it lacks are to wait from now on; 0: they go at once. */
        public long delayNanos(long nowNanos) {
            synchronized (ThriftyReplication.this) {
                long left = LONGEST_NANOS - (nowNanos - sentNanos);
                return keepsUp && left > 0 && isSpare(nowNanos) ? left : 0;
            }
        }

        private boolean isSpare(long nowNanos) {
            int missing = (followers.size() + 1) / 2;
            for (int place = followers.indexOf(this) - 1; place >= 0; place--) {
                missing -= followers.get(place).standsInFor(this, nowNanos) ? 1 : 0;
            }
            return missing <= 0;
        }

        /** A quarter slower is as fast: round trips of equal machines differ by that much. */
        private boolean standsInFor(Follower other, long nowNanos) {
            long allowed = other.roundTripNanos + other.roundTripNanos / 4;
            return keepsUp && roundTripNanos <= allowed && (!underWay || nowNanos - sentNanos <= 2 * allowed);
        }

        /** Entries went to it. */
        public void sent(long nowNanos) {
            synchronized (ThriftyReplication.this) {
                sentNanos = nowNanos;
                underWay = true;
            }
        }

        /** It has stored so many entries, and its word counts for the majority. */
        public void stored(int entries, long nowNanos) {
            synchronized (ThriftyReplication.this) {
                long took = nowNanos - sentNanos;
                if (!keepsUp) {
                    roundTripNanos = took;
                } else if (entries == 1 || took < roundTripNanos || !isSpare(nowNanos)) {
                    // Otherwise it is slow because of the many entries that were collected for it.
                    roundTripNanos += (took - roundTripNanos) / SMOOTHING;
                }
                underWay = false;
                keepsUp = true;
            }
        }

        /** It has refused the entries or not answered, or it does not vote yet. */
        public void missed() {
            synchronized (ThriftyReplication.this) {
                underWay = false;
                keepsUp = false;
            }
        }

        /** The leader sends nothing more to it. */
        public void leave() {
            synchronized (ThriftyReplication.this) {
                followers.remove(this);
            }
        }
    }
}
