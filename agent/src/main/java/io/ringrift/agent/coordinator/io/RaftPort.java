package io.ringrift.agent.coordinator.io;

import io.ringrift.agent.raft.RaftOrder;
import io.ringrift.agent.raft.RaftReport;
import java.util.function.Consumer;

/** This node's Raft peer as the loop drives it. Thread-safe; nothing here blocks. */
public interface RaftPort {
    /** Carries an order out, after those before it. */
    void carryOut(RaftOrder order);

    /** Tells of every change from now on, and twice a second while a peer runs, from a thread of its own. */
    void follow(Consumer<RaftReport> follower);

    /** Whether the voters' answers still let this node lead, and the log has no higher epoch. Cheap. */
    boolean hasLease(long epoch);
}
