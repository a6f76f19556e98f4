package io.ringrift.agent.ratis.transport;

/** Whether a voter that has not heard its leader for a while still counts on it. Moments are those of one clock that never goes back. Thread-safe. */
public final class LeaderSilence {
    private final AdaptiveElectionTimeout adaptiveElectionTimeout;
    private Heard leader = new Heard("", 0, 0);
    private Heard before = leader;

    private record Heard(String peer, long term, long nanos) {}

    /** @param adaptiveElectionTimeout learns of each silence that ends */
    public LeaderSilence(AdaptiveElectionTimeout adaptiveElectionTimeout) {
        this.adaptiveElectionTimeout = adaptiveElectionTimeout;
    }

    /** Something came from whoever leads, or led, in a term. */
    public synchronized void heard(String peer, long term, long nowNanos) {
        Heard now = new Heard(peer, term, nowNanos);
        if (term > leader.term) {
            before = leader;
            leader = now;
        } else if (term == leader.term) {
            adaptiveElectionTimeout.ended(nowNanos - leader.nanos, nowNanos);
            leader = now;
        } else if (peer.equals(before.peer)) {
            // It was deposed for its silence and had not gone.
            adaptiveElectionTimeout.ended(nowNanos - before.nanos, nowNanos);
            before = now;
        }
    }

    /** Whether nobody is to stand yet who knows of no later term: the leader is late, as others were before. It may stand itself. */
    public synchronized boolean isBorne(String candidate, long term, long nowNanos) {
        return term <= leader.term
                && !candidate.equals(leader.peer)
                && adaptiveElectionTimeout.bears(nowNanos - leader.nanos, nowNanos);
    }
}
