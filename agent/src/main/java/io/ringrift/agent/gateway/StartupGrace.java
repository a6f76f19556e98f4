package io.ringrift.agent.gateway;

import io.ringrift.agent.coordinator.AgentEvent;
import io.ringrift.agent.membership.MemberState;
import java.time.Duration;
import java.util.Optional;

/**
 * Whether this agent is so new to its cluster that somebody may lead without its knowing. The workload in its pod does not wait until it is ready, and on a
 * busy node both the first peer and the leader take seconds to be heard. One thread takes note; any may ask.
 */
final class StartupGrace {
    private static final Duration EACH_STEP = Duration.ofSeconds(15);

    private final String self;
    /** When the first peer was heard; until then, when this agent began to look for one. */
    private volatile Optional<Duration> joined = Optional.empty();

    private volatile boolean knewLeader;
    private boolean heardPeer;

    /** Of the node with this id. */
    StartupGrace(String self) {
        this.self = self;
    }

    boolean isRecent(Duration now) {
        return !knewLeader
                && joined.filter(at -> now.minus(at).compareTo(EACH_STEP) < 0).isPresent();
    }

    void note(AgentEvent event) {
        if (event instanceof AgentEvent.LeaderChanged changed
                && changed.leadership().isByRaft()) {
            knewLeader = true;
        } else if (!heardPeer
                && event instanceof AgentEvent.MemberChanged member
                && member.state() == MemberState.ALIVE) {
            joined = Optional.of(member.at());
            heardPeer = !member.nodeId().equals(self);
        }
    }
}
