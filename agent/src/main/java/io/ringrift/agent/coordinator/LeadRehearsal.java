package io.ringrift.agent.coordinator;

import io.ringrift.agent.config.AgentConfig;
import io.ringrift.agent.config.ConfigStatus;
import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.election.bully.Remembered;
import io.ringrift.agent.membership.SwimOff;
import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.RaftOrder;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.raft.RaftRole;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Takes Raft's lead in a cluster that exists only here. Java links code when it runs first, which a leader's successor would otherwise wait for: 20 to 50 ms
 * between its election and its first act.
 */
public final class LeadRehearsal {
    private static final Duration LATER = Duration.ofMinutes(1);

    private LeadRehearsal() {}

    /**
     * Leads once.
     *
     * @param config of this node, whose modes do not matter
     * @return the epoch under which it acted; empty where it did not come to that
     */
    public static Optional<Long> run(AgentConfig config, RandomGenerator random) {
        HybridCoordinator core = new HybridCoordinator(
                new Boot(1, 1, Remembered.NOTHING, true, Optional.empty()),
                alone(config),
                new ConfigStatus(config.generation(), Optional.empty()),
                new SwimOff(),
                random,
                Duration.ZERO);
        PeerId self = new PeerId(config.nodeId(), "1");
        List<PeerId> voters = List.of(self, new PeerId(config.nodeId() + "-other", "2"));
        RaftReport elected = RaftReport.off()
                .withState(RaftReport.State.RUNNING)
                .withDisk(Optional.of(new PeerDisk(self, 1, voters)))
                .withVoters(voters)
                .withRole(RaftRole.LEADER)
                .withLeader(Optional.of(config.nodeId()))
                .withTerm(1)
                .withReady(true)
                .withFormerLeaseAge(LATER);
        for (Effect effect : core.raft(elected, LATER)) {
            if (effect instanceof Effect.Raft(RaftOrder.Begin begin)) {
                core.persisted(begin.epoch(), true, LATER);
                core.raft(elected.withEpoch(begin.epoch()).withHolder(Optional.of(config.nodeId())), LATER);
            }
        }
        core.view(LATER);
        return core.actsForRaft();
    }

    /** The same node without others, where Raft decides. */
    private static AgentConfig alone(AgentConfig config) {
        return new AgentConfig(
                config.generation(),
                config.nodeId(),
                config.pool(),
                config.clusterName(),
                List.of(),
                config.network(),
                config.membershipMode(),
                config.swim(),
                config.http(),
                ConsensusMode.RAFT,
                config.bully(),
                config.raft(),
                config.dataDir(),
                config.security(),
                config.logging());
    }
}
