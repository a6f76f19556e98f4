package io.ringrift.agent.ratis.corrections;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Removes the appenders of peers that have left the group. A leader that is elected during a removal completes it, but
 * keeps that appender (Ratis 3.3.1). Adding the peer again would then fail, and so would all later changes of the term.
 */
public final class LeftoverAppenders {
    private final Map<RaftPeerId, Link> links = new ConcurrentHashMap<>();

    private record Link(LeaderState leader, LogAppender appender) {
        /** A newcomer that is still catching up is not in the group either. */
        boolean isLeftOver() {
            return appender.isRunning()
                    && !leader.isFollowerBootstrapping(appender.getFollower())
                    && appender.getServer()
                                    .getRaftConf()
                                    .getPeer(appender.getFollowerId(), RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                            == null;
        }
    }

    public void watch(LeaderState leader, LogAppender appender) {
        links.put(appender.getFollowerId(), new Link(leader, appender));
    }

    /** Ratis' restart removes an appender, and starts a new one only for a member of the group. */
    public void remove() {
        links.values().stream().filter(Link::isLeftOver).forEach(link -> link.leader.restart(link.appender));
    }
}
