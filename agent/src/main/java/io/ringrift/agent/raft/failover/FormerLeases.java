package io.ringrift.agent.raft.failover;

import java.util.concurrent.TimeUnit;

/**
 * When a former leader's lease can have been renewed last. A lease counts from a message that a majority has answered, and one of that majority is among
 * those who elect the next leader. So each voter says with its vote how long ago it had to do with a leader, and the lease runs out during the election
 * instead of after it.
 *
 * <p>A voter that grants a {@link LeaseExtension} acts as if that contact happened so much later: until then it sends no
 * vote, and does not act as leader.
 *
 * <p>Moments are nanoseconds of one clock that never goes back. Thread-safe.
 */
public final class FormerLeases {
    private long contact;
    private long extendedUntil;
    private long term = -1;
    private long renewed;
    private long extendedAtElection;

    /** Of a peer that starts now: its former run may have answered a leader just before. */
    public FormerLeases(long now) {
        contact = now;
        extendedUntil = now;
    }

    /** The same for a peer whose former run may also have granted the longest extension. */
    public static FormerLeases afterUnknownRun(long now) {
        FormerLeases leases = new FormerLeases(now);
        leases.extend(LeaseExtension.MOST_MILLIS, now);
        return leases;
    }

    /** Grants an extension before this peer answers a leader, and returns the milliseconds granted. */
    public synchronized long extend(long wantedMillis, long now) {
        long millis = Math.clamp(wantedMillis, 0, LeaseExtension.MOST_MILLIS);
        if (millis > 0) {
            // A tenth more covers clocks of different speed.
            extendedUntil = later(extendedUntil, now + TimeUnit.MILLISECONDS.toNanos(millis) * 11 / 10);
        }
        return millis;
    }

    /** For how many nanoseconds a vote that is cast now must be held back. */
    public synchronized long extensionLeft(long now) {
        return Math.max(0, extendedUntil - now);
    }

    /** This peer is about to answer a leader, or to send as one. */
    public synchronized void contact(long now) {
        contact = later(contact, now);
    }

    /** What to say with a vote, in nanoseconds. Ask once the vote is cast: from then on no former leader is followed. */
    public synchronized long silence(long now) {
        return Math.max(0, now - later(contact, extendedUntil));
    }

    /** Takes a vote for this peer before it counts. The silence of a voter that names none is 0. */
    public synchronized void granted(long forTerm, long silence, long now) {
        if (forTerm > term) {
            term = forTerm;
            renewed = contact;
            extendedAtElection = extendedUntil;
        }
        if (forTerm == term) {
            renewed = later(renewed, now - Math.max(0, silence));
        }
    }

    /** The last moment from which a former leader's lease can count, if this peer was elected for that term at that moment. */
    public synchronized long lastRenewal(long ownTerm, long elected) {
        if (ownTerm != term) {
            return later(extendedUntil, elected);
        }
        return later(extendedAtElection, renewed - elected < 0 ? renewed : elected);
    }

    private static long later(long one, long other) {
        return one - other > 0 ? one : other;
    }
}
