package io.ringrift.agent.ratis.corrections;

import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Finds a follower that needs a snapshot because only the log's first entry is purged. Ratis assumes that every follower
 * has a snapshot of that entry. It sends the next ones without a previous entry, and the follower refuses them for good.
 */
public final class PurgedFirstEntry {
    private static final long SECOND_ENTRY = RaftLog.LEAST_VALID_LOG_INDEX + 1;

    private PurgedFirstEntry() {}

    public static boolean needsSnapshot(LogAppender appender) {
        return appender.getFollower().getNextIndex() == SECOND_ENTRY && appender.getPrevious(SECOND_ENTRY) == null;
    }
}
