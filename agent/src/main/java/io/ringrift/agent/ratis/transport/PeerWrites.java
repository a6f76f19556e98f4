package io.ringrift.agent.ratis.transport;

import org.apache.ratis.server.raftlog.RaftLog;

/** How a peer gets on with what it has to write. Thread-safe. */
public interface PeerWrites {
    /** Whether its disk hangs: entries wait for it, or another peer's question does, because Ratis writes a new term down before it answers. */
    boolean isStalled(RaftLog log);
}
