package io.ringrift.agent.ratis.transport;

/**
 * When a former leader's lease can have been renewed last. A lease counts from a message that a majority has answered, and one of that majority is among
 * those who elect the next leader. So each voter says with its vote how long ago it had to do with a leader, and the lease runs out during the election
 * instead of after it.
 *
 * <p>Moments are nanoseconds of one clock that never goes back. Thread-safe.
 */
public final class FormerLeases {
    private long contact;
    private long term = -1;
    private long renewed;

    /** Of a peer that starts now: its former run may have answered a leader just before. */
    public FormerLeases(long now) {
        contact = now;
    }

    /** This peer is about to answer a leader, or to send as one. */
    public synchronized void contact(long now) {
        contact = later(contact, now);
    }

    /** What to say with a vote, in nanoseconds. Ask once the vote is cast: from then on no former leader is followed. */
    public synchronized long silence(long now) {
        return Math.max(0, now - contact);
    }

    /** Takes a vote for this peer before it counts. The silence of a voter that names none is 0. */
    public synchronized void granted(long forTerm, long silence, long now) {
        if (forTerm > term) {
            term = forTerm;
            renewed = contact;
        }
        if (forTerm == term) {
            renewed = later(renewed, now - Math.max(0, silence));
        }
    }

    /** The last moment from which a former leader's lease can count, if this peer was elected for that term at that moment. */
    public synchronized long lastRenewal(long ownTerm, long elected) {
        return ownTerm == term && renewed - elected < 0 ? renewed : elected;
    }

    private static long later(long one, long other) {
        return one - other > 0 ? one : other;
    }
}
