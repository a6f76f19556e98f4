package io.ringrift.agent.raft.authority;

import io.ringrift.agent.config.AgentConfig;
import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.election.Leadership;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides what Raft does on this node while the mode changes between Bully and Raft, so that the same node leads before
 * and after. docs/internals/succession.md has the safety argument. Pure, and not thread-safe.
 */
public final class ProtocolSwitch {
    /** A lower stage reaches the agents at different times, and until then the leader needs its voters for its lease. */
    private static final Duration LONGEST_RETURN = Duration.ofSeconds(3);

    private AgentConfig config;
    private AgentConfig.Raft peerConfig;
    private Optional<Duration> returnsUntil = Optional.empty();
    private Duty duty = Duty.NONE;
    private Optional<String> preferredLeader = Optional.empty();

    /** What this node does if Raft has elected it. */
    public enum Duty {
        NONE,
        /** It leads, but leaves Bully's leader alone until Raft has been stable for a while. */
        LEAD,
        /** It takes over from Bully at once, because the change was planned. */
        TAKE_OVER,
        /** It hands Raft to Bully's leader, which votes. */
        HAND_OVER,
        /** It leads only until it has won Bully's next epoch. */
        RETURN_TO_BULLY
    }

    public ProtocolSwitch(AgentConfig config) {
        this.config = config;
        peerConfig = config.raft();
    }

    public void configure(AgentConfig changed, Duration now) {
        if (changed.consensusMode() != ConsensusMode.BULLY) {
            returnsUntil = Optional.empty();
        } else if (config.consensusMode() != ConsensusMode.BULLY) {
            returnsUntil = Optional.of(now.plus(LONGEST_RETURN));
        }
        config = changed;
    }

    /**
     * Call this before reading the decisions.
     *
     * @param planned Bully leads because of the configured modes, not because Raft has failed
     * @param concedes whether that member's mode makes it give way to Raft's leader
     */
    public void observe(Leadership seen, boolean planned, Predicate<String> concedes, Duration now) {
        boolean ledByRaft = seen.isByRaft();
        returnsUntil = returnsUntil.filter(end -> ledByRaft && now.compareTo(end) < 0);
        peerConfig = returnsUntil.isPresent() ? peerConfig : config.raft();
        preferredLeader = Optional.empty();
        if (config.consensusMode() == ConsensusMode.BULLY) {
            duty = returnsUntil.isPresent() ? Duty.RETURN_TO_BULLY : Duty.NONE;
            return;
        }
        duty = Duty.LEAD;
        seen.leader().filter(any -> planned && !ledByRaft).ifPresent(leader -> {
            if (leader.equals(config.nodeId())) {
                duty = Duty.TAKE_OVER;
            } else if (peerConfig.voters().contains(leader)) {
                preferredLeader = Optional.of(leader);
                duty = Duty.HAND_OVER;
            } else if (concedes.test(leader)) {
                duty = Duty.TAKE_OVER;
            }
        });
    }

    public Duty duty() {
        return duty;
    }

    /** The voter to which Raft's leader should hand over, because it leads the cluster already. */
    public Optional<String> preferredLeader() {
        return preferredLeader;
    }

    /** The settings of this node's peer. A lower stage applies to them once the leader no longer needs Raft. */
    public AgentConfig.Raft peerConfig() {
        return peerConfig;
    }

    public Optional<Duration> nextDeadline() {
        return returnsUntil;
    }
}
