package io.ringrift.agent.ratis.corrections;

import io.ringrift.agent.ratis.storage.GroupDirectory;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.server.RaftServer;

/**
 * Lets a founder vote that has never had an entry. A Ratis candidate discards votes from an empty log, because that log
 * may have been deleted. So two of three founders could elect nobody. The guard stays for a peer whose other files show
 * that it has had entries; a peer that loses those files too gets a new id.
 */
final class EmptyFounder {
    private EmptyFounder() {}

    /** Candidates count a vote that does not name its last entry. */
    static RequestVoteReplyProto correct(RaftServer.Division voter, RequestVoteReplyProto reply) throws IOException {
        if (reply.getLastEntry().getTerm() > 0) {
            return reply;
        }
        GroupDirectory files = new GroupDirectory(
                voter.getRaftStorage().getStorageDir().getRoot().toPath());
        return files.isThere() && !files.hasBegun()
                ? reply.toBuilder().clearLastEntry().build()
                : reply;
    }
}
