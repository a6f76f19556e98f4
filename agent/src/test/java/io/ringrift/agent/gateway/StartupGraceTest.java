package io.ringrift.agent.gateway;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.coordinator.AgentEvent;
import io.ringrift.agent.election.Leadership;
import io.ringrift.agent.membership.Member;
import io.ringrift.agent.membership.MemberState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StartupGraceTest {
    private final StartupGrace startupGrace = new StartupGrace("self");

    @BeforeEach
    void start() {
        // The first member that an agent reports is itself.
        hear("self", 0);
    }

    @Test
    void anAgentThatHearsNobodyRefusesOnceItsStartIsOver() {
        assertThat(holdsAt(14)).isTrue();
        assertThat(holdsAt(15)).isFalse();
    }

    @Test
    void anAgentThatStartedSlowlyHoldsRequestsFromWhenItHearsItsFirstPeer() {
        hear("a", 20);
        assertThat(holdsAt(21)).isTrue();
        hear("b", 30);
        assertThat(holdsAt(34)).isTrue();
        assertThat(holdsAt(35)).isFalse();
    }

    @Test
    void onceItHasKnownALeaderItIsAsPatientAsTheOthers() {
        hear("a", 1);
        startupGrace.note(new AgentEvent.LeaderChanged(
                new Leadership(Optional.of("a"), 2, Optional.of(Leadership.Source.RAFT)), ofSeconds(2)));
        startupGrace.note(new AgentEvent.LeaderChanged(Leadership.none(2), ofSeconds(4)));
        assertThat(holdsAt(4)).isFalse();
    }

    private void hear(String peer, int second) {
        startupGrace.note(new AgentEvent.MemberChanged(
                peer,
                MemberState.ALIVE,
                Optional.empty(),
                1,
                List.of(),
                Member.Source.HTTP,
                ofSeconds(second),
                Optional.empty()));
    }

    private boolean holdsAt(int second) {
        return startupGrace.isRecent(ofSeconds(second));
    }
}
