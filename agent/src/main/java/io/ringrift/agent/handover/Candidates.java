package io.ringrift.agent.handover;

import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.membership.Member;
import io.ringrift.agent.membership.MemberState;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of the agent's view that a handover depends on.
 *
 * @param leads this agent is the leader, even if its lease has lapsed
 * @param mayHandOver it may act as the leader, is not draining, and is configured to follow its programs
 * @param members the other members that are alive, without those of pools
 * @param voters Raft's voters, which are configured at every stage
 * @param byRaft Raft has elected the leader, so only a voter can succeed it
 */
public record Candidates(
        String self, boolean leads, boolean mayHandOver, Set<String> members, Set<String> voters, boolean byRaft) {

    public static Candidates of(AgentView view) {
        boolean leads = view.leadership().isHeldBy(view.nodeId());
        // Only the leader pays for the size of the cluster.
        Set<String> members = (leads ? view.members().stream() : Stream.<Member>empty())
                .filter(member ->
                        member.state() == MemberState.ALIVE && member.pool().isEmpty())
                .map(Member::nodeId)
                .filter(member -> !member.equals(view.nodeId()))
                .collect(Collectors.toSet());
        return new Candidates(
                view.nodeId(),
                leads,
                view.mayAct() && !view.draining() && view.config().leaderFollowsPrograms(),
                members,
                Set.copyOf(view.voters()),
                view.leadership().isByRaft());
    }

    boolean canBeElected(String member) {
        return members.contains(member) && (!byRaft || voters.contains(member));
    }
}
