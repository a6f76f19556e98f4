package io.ringrift.agent.ratis.corrections;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/**
 * Keeps a newcomer's election timer off until its log says that it votes. The leader starts that timer up to 1,000
 * entries earlier. If the leader then paused, the newcomer would close itself, although the group already needs it.
 */
final class EarlyStart {
    private EarlyStart() {}

    /** Returns the request to pass to Ratis. */
    static AppendEntriesRequestProto postpone(RaftServer.Division follower, AppendEntriesRequestProto request) {
        boolean isEarly = follower.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
                && follower.getRaftConf().getPeer(follower.getId()) == null
                && request.getEntriesList().stream().noneMatch(entry -> adds(entry, follower));
        return isEarly ? request.toBuilder().setInitializing(true).build() : request;
    }

    private static boolean adds(LogEntryProto entry, RaftServer.Division follower) {
        return entry.getConfigurationEntry().getPeersList().stream()
                .anyMatch(peer -> peer.getId().equals(follower.getId().toByteString()));
    }
}
