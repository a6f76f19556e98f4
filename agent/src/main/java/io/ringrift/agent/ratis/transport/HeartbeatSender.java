package io.ringrift.agent.ratis.transport;

import java.util.function.LongConsumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;

/** Sends a leader's heartbeats to one follower on demand. Thread-safe. */
public interface HeartbeatSender {
    /** The follower refused the heartbeat, or could not be reached. No leader has this term. */
    long NOT_ACCEPTED = 0;

    /**
     * Sends a heartbeat on the caller's thread, without waiting.
     *
     * @param outcome is told, on any thread, the heartbeat's term if the follower accepted it, or {@link #NOT_ACCEPTED}
     */
    void sendHeartbeat(LongConsumer outcome);

    /** A follower that misses entries accepts its leader all the same. */
    static boolean acceptsLeader(AppendEntriesReplyProto reply) {
        return reply.getResult() == AppendResult.SUCCESS || reply.getResult() == AppendResult.INCONSISTENCY;
    }
}
