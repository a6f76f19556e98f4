package io.ringrift.agent.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.MembershipMode;
import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.coordinator.AgentViewBuilder;
import io.ringrift.agent.membership.Member;
import io.ringrift.agent.membership.MemberState;
import io.ringrift.agent.sim.Configs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** For how long requests are held while nobody leads. */
class LeaderWaitTimeoutTest {
    @Test
    void aMajorityThatIsAliveElectsSomebodyHoweverLongItTakes() {
        assertThat(LeaderWaitTimeout.of(seen(MemberState.ALIVE, MemberState.ALIVE, MemberState.LEFT)))
                .isEqualTo(LeaderWaitTimeout.LONGEST);
    }

    @Test
    void withoutOneRequestsAreRefusedWithinThreeSeconds() {
        Duration within = Duration.ofSeconds(3);
        assertThat(LeaderWaitTimeout.of(seen(MemberState.ALIVE, MemberState.SUSPECTED, MemberState.FAILED)))
                .isEqualTo(within);
        assertThat(LeaderWaitTimeout.of(seen()))
                .as("of voters nothing is known")
                .isEqualTo(within);
    }

    /** By a, of a, b and c, which vote, and of d, which does not. */
    private static AgentView seen(MemberState... voters) {
        List<String> names = List.of("a", "b", "c");
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < voters.length; i++) {
            members.add(member(names.get(i), voters[i]));
        }
        members.add(member("d", MemberState.ALIVE));
        return AgentViewBuilder.builder()
                .nodeId("a")
                .config(Configs.of("a")
                        .modes(MembershipMode.SWIM, ConsensusMode.RAFT)
                        .raft(true, names, 0)
                        .build())
                .swim(new AgentView.SwimView(true, true, Optional.empty(), members))
                .raft(new AgentView.RaftView(true, true, false, Optional.empty(), Optional.empty(), Optional.empty()))
                .build();
    }

    private static Member member(String nodeId, MemberState state) {
        return new Member(
                nodeId, state, Optional.empty(), 1, Member.Source.SWIM, Duration.ZERO, false, Optional.empty());
    }
}
