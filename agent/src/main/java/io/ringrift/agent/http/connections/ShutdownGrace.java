package io.ringrift.agent.http.connections;

import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.membership.MemberState;
import io.ringrift.agent.raft.Streak;
import java.time.Duration;

/**
 * For how long an agent in a pod goes on answering after it was told to end. Kubernetes tells the agent and those who keep its Services at the same time, and every node
 * leads clients here until it has heard. The leader's Service leads here until another member leads. Pure; not thread-safe.
 */
public final class ShutdownGrace {
    /** Nodes that are not overloaded have heard by then. */
    private static final Duration QUIET = Duration.ofSeconds(1);

    /** Others may know this address from elsewhere, and would come for ever. */
    private static final Duration MOST = Duration.ofSeconds(5);

    /** The eight seconds for which a request is held, and one in which it may still have come. */
    private static final Duration MOST_WHILE_HOLDING = Duration.ofSeconds(9);

    private final Duration toldToEnd;
    private final Streak succeeded = new Streak();

    /** @param toldToEnd when this agent was told to end */
    public ShutdownGrace(Duration toldToEnd) {
        this.toldToEnd = toldToEnd;
    }

    /** Whether another member leads, or there is none. */
    public static boolean hasSuccessor(AgentView seen) {
        return seen.leadership()
                        .leader()
                        .filter(leader -> !leader.equals(seen.nodeId()))
                        .isPresent()
                || seen.members().stream()
                        .noneMatch(member -> member.state() == MemberState.ALIVE
                                && member.pool().isEmpty()
                                && !member.nodeId().equals(seen.nodeId()));
    }

    /**
     * Whether somebody new may still be led here.
     *
     * @param hasSuccessor whether another member leads now, or there is none
     * @param lastCame when the newest connection was made
     */
    public boolean mayCome(boolean hasSuccessor, Duration lastCame, Duration now) {
        succeeded.look(hasSuccessor, now);
        boolean quiet = succeeded.hasLasted(QUIET, now) && now.minus(lastCame).compareTo(QUIET) >= 0;
        return now.minus(toldToEnd).compareTo(MOST) < 0 && !quiet;
    }

    /** Whether to stay for requests that are held until somebody leads: an agent that has said goodbye is not told of the next leader. */
    public boolean staysForHeld(Duration now) {
        return now.minus(toldToEnd).compareTo(MOST_WHILE_HOLDING) < 0;
    }
}
