package io.ringrift.agent.raft.authority;

import java.util.Optional;

/**
 * Decides whether Raft's leader may act at this moment. {@link RaftAuthority} chooses the epoch, and its order arrives
 * twice: at once in {@link #ordered}, and in {@link #grant} or {@link #revoke} when the Raft thread reaches it. The gate
 * is open only while both agree, so it closes at once and opens in order.
 *
 * <p>Pure and thread-safe. It is asked on every request, so it takes no lock.
 */
public final class LeaderGate {
    private volatile Optional<Long> ordered = Optional.empty();
    private volatile Optional<Long> granted = Optional.empty();

    public enum Status {
        ACTING,
        /** The lease has run out, or the log has replaced the epoch. */
        LAPSED,
        /** The node leads, but requests must wait until a backup or snapshot is read. */
        LOADING,
        NOT_LEADER
    }

    /** What a running peer knows. The gate reads these itself, because their order matters. None may wait for the state's lock. */
    public interface Facts {
        /** Whether the peer leads, and a majority of the voters has answered recently enough. */
        boolean hasLease();

        /** The highest epoch in the applied log. */
        long appliedEpoch();

        /** Whether the state has dropped its rows to read a backup or snapshot. */
        boolean isLoading();
    }

    /** Call this before the order is queued: the members may elect another leader while it waits for a busy thread. */
    public void ordered(Optional<Long> epoch) {
        ordered = epoch;
    }

    /** The Raft thread has reached the order to act under this epoch. */
    public void grant(long epoch) {
        granted = Optional.of(epoch);
    }

    /** The Raft thread has reached the order to stop acting, or stops the peer. */
    public void revoke() {
        granted = Optional.empty();
    }

    /** The epoch under which admitted commands are proposed. They need no lease, because the log refuses a stale epoch. */
    public Optional<Long> epoch() {
        Optional<Long> epoch = granted;
        return epoch.equals(ordered) ? epoch : Optional.empty();
    }

    /** Requests are admitted only while this is {@link Status#ACTING}. */
    public Status status(Facts peer) {
        Optional<Long> epoch = epoch();
        if (epoch.isEmpty()) {
            return Status.NOT_LEADER;
        }
        if (!holdsLease(epoch.get(), peer)) {
            return Status.LAPSED;
        }
        return peer.isLoading() ? Status.LOADING : Status.ACTING;
    }

    /**
     * Whether a node that {@link RaftAuthority} lets lead under this epoch may tell its clients so. Neither loading nor
     * a busy Raft thread counts here, or a restore would stop the users' functions.
     */
    public static boolean holdsLease(long epoch, Facts peer) {
        // A peer that leads again has applied the epochs in between, so the epoch must be read after the lease.
        return peer.hasLease() && peer.appliedEpoch() <= epoch;
    }
}
