package io.ringrift.operator.observation;

import java.util.Set;

/**
 * Which other voters one voter gets through to on Raft's port. A voter that is new or late is in neither set.
 *
 * @param port its own Raft port
 * @param reached they answer; at a leader, they also replicate
 * @param unreached they have not done so for ten seconds
 * @param loopback all voters run on one machine, so no firewall is to blame
 * @param alone its agent hears no other agent on any port
 */
public record RaftLinks(int port, Set<String> reached, Set<String> unreached, boolean loopback, boolean alone) {
    public RaftLinks(int port, Set<String> reached, Set<String> unreached) {
        this(port, reached, unreached, false, false);
    }

    public RaftLinks {
        reached = Set.copyOf(reached);
        unreached = Set.copyOf(unreached);
    }

    public RaftLinks overLoopback() {
        return new RaftLinks(port, reached, unreached, true, alone);
    }

    RaftLinks withAlone(boolean isAlone) {
        return new RaftLinks(port, reached, unreached, loopback, isAlone);
    }
}
