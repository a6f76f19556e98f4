package io.ringrift.agent.handover;

import java.util.Set;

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

    boolean canBeElected(String member) {
        return members.contains(member) && (!byRaft || voters.contains(member));
    }
}
