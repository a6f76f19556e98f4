package io.ringrift.agent.ratis.corrections;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/**
 * Lets a candidate win although a voter has started in the middle of its own addition or removal. Such a peer cannot
 * run, and it refuses its vote if its log is longer, or if its release lacks {@link VoteDuringChange}. That refusal
 * counts as a vote in two cases, and the winner still needs real majorities to commit:
 *
 * <ul>
 *   <li>The candidate belongs to every majority. It has each committed entry, and nobody can win without its vote.
 *   <li>The change adds or removes only that peer. The candidate still needs a majority of the other voters, which
 *       overlaps every majority of both halves, as in Raft's single-server changes.
 * </ul>
 */
final class StartingVoter {
    /** A peer sends Ratis' exception as the text of its refusal. */
    private static final String REFUSAL = "is not in [RUNNING]: current state is STARTING";

    private StartingVoter() {}

    /** Returns the reply to a vote or pre-vote, with a grant in place of such a peer's refusal. */
    static CompletableFuture<RequestVoteReplyProto> grantIfSafe(
            RaftServer.Division candidate,
            RequestVoteRequestProto request,
            CompletableFuture<RequestVoteReplyProto> reply) {
        RaftRpcRequestProto asked = request.getServerRequest();
        RaftConfiguration voters = candidate.getRaftConf();
        Collection<RaftPeer> current = voters.getCurrentPeers();
        Collection<RaftPeer> previous = voters.getPreviousPeers();
        if (!isInEveryMajority(candidate.getId(), current, previous)
                && !isOnlyChange(RaftPeerId.valueOf(asked.getReplyId()), current, previous)) {
            return reply;
        }
        return reply.exceptionallyCompose(
                failure -> String.valueOf(failure.getMessage()).contains(REFUSAL)
                        ? CompletableFuture.completedFuture(Replies.vote(request, true, 0))
                        : CompletableFuture.failedFuture(failure));
    }

    /** @param previous the old voters while they change, and otherwise empty */
    static boolean isInEveryMajority(
            RaftPeerId candidate, Collection<RaftPeer> current, Collection<RaftPeer> previous) {
        return isRequired(candidate, current) && (previous.isEmpty() || isRequired(candidate, previous));
    }

    static boolean isOnlyChange(RaftPeerId voter, Collection<RaftPeer> current, Collection<RaftPeer> previous) {
        List<RaftPeerId> changed = Stream.concat(current.stream(), previous.stream())
                .filter(peer -> current.contains(peer) != previous.contains(peer))
                .map(RaftPeer::getId)
                .toList();
        return !previous.isEmpty() && changed.equals(List.of(voter));
    }

    private static boolean isRequired(RaftPeerId candidate, Collection<RaftPeer> voters) {
        return voters.size() <= 2
                && voters.stream().anyMatch(voter -> voter.getId().equals(candidate));
    }
}
