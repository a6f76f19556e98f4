package io.ringrift.agent.ratis;

import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.finished.Usage;
import java.io.IOException;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;

/** Lets the fault search shrink, slow down and observe a Raft peer. Production uses {@link #NONE}. */
public interface PeerHooks {
    PeerHooks NONE = new PeerHooks() {};

    /** Returns the settings with which the peer starts. */
    default RaftProperties settings(RaftProperties shipped) {
        return shipped;
    }

    /** Returns the limit within which a leader keeps finished work. */
    default Usage finishedLimit(Usage agreed) {
        return agreed;
    }

    /** Runs when the peer has started. An exception closes it again. */
    default void started(RaftServer.Division peer) throws IOException {}

    /** Runs on the thread that writes the log, before each sync. */
    default void beforeSync() {}

    /** Runs after each entry is applied, with the state's lock. */
    default void applied(LogEntryProto entry, ReplicatedState state) {}
}
