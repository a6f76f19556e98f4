package io.ringrift.agent.ratis;

import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/** Tells when a new voter has got its copy of the state. Until then it would say that nothing exists. Thread-safe. */
final class Joining {
    private final RaftServer.Division peer;
    private volatile boolean hasState;

    /** @param peer one that has just been started */
    Joining(RaftServer.Division peer) {
        this.peer = peer;
        // After a restart, a voter learns what is committed only from a leader, and stale reads must work without one.
        this.hasState = isMember(peer.getRaftConf());
    }

    boolean hasState() {
        if (!hasState) {
            RaftConfiguration voters = peer.getRaftConf();
            hasState = isMember(voters) && peer.getInfo().getLastAppliedIndex() >= voters.getLogEntryIndex();
        }
        return hasState;
    }

    private boolean isMember(RaftConfiguration voters) {
        return voters.getPeer(peer.getId()) != null;
    }
}
