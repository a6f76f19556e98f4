package io.ringrift.agent.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.api.status.Documents;
import io.ringrift.agent.config.ConfigStatus;
import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.MembershipMode;
import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.coordinator.FallbackState;
import io.ringrift.agent.election.Leadership;
import io.ringrift.agent.faults.Fault;
import io.ringrift.agent.incidents.IncidentLog;
import io.ringrift.agent.membership.MemberState;
import io.ringrift.agent.raft.RaftRole;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Which changes of an agent's view are incidents, and how the status shows them. */
class IncidentLogTest {
    private final IncidentLog log = new IncidentLog();
    private AgentView view = TestAgent.view();

    @Test
    void aFaultOfAMemberCounts() {
        view = view.withNow(Duration.ofMinutes(1));
        log.faultBegan(new Fault(Fault.Kind.BROKEN_LINK, "demo-1", Optional.of("demo-0"), "Broken."), view);
        log.faultBegan(new Fault(Fault.Kind.BROKEN_LINK, "pool-x", Optional.of("demo-0"), "Broken."), view);

        assertThat(seen()).containsExactly("fault demo-1 false");
    }

    @Test
    void aLostTermCountsButAHandoverADrainAndANewConfigurationDoNot() {
        view = view.withConfig(TestAgent.config(0, MembershipMode.SWIM, ConsensusMode.RAFT));
        raft(0, RaftRole.LEADER, 1);
        raft(20, RaftRole.LEADER, 2);
        raft(30, RaftRole.FOLLOWER, 3);
        assertThat(seen()).containsExactly("leadership-lost demo-0 false", "leadership-lost demo-0 false");

        raft(40, RaftRole.LEADER, 4);
        log.handingOver(Duration.ofSeconds(50));
        raft(51, RaftRole.FOLLOWER, 5);
        raft(60, RaftRole.LEADER, 6);
        view = view.withConfigStatus(new ConfigStatus(OptionalLong.of(13), Optional.empty()));
        raft(70, RaftRole.FOLLOWER, 7);
        raft(100, RaftRole.LEADER, 8);
        view = view.withDraining(true);
        raft(110, RaftRole.FOLLOWER, 9);
        assertThat(seen()).hasSize(2);
    }

    @Test
    void atStageZeroOnlyBullyIsNotInTheShadow() {
        view = view.withLeadership(new Leadership(Optional.of("demo-0"), 3, Optional.of(Leadership.Source.BULLY)))
                .withSwim(new AgentView.SwimView(true, false, Optional.of("UDP is blocked"), List.of()));
        raft(0, RaftRole.LEADER, 1);
        assertThat(seen()).isEmpty();
        raft(20, RaftRole.LEADER, 1);
        view = view.withLeadership(Leadership.none(3));
        raft(30, RaftRole.FOLLOWER, 2);
        log.cameBack(TestAgent.member("demo-1", MemberState.ALIVE), Duration.ofSeconds(40));

        assertThat(seen())
                .containsExactly(
                        "fallback demo-0 true",
                        "leadership-lost demo-0 false",
                        "leadership-lost demo-0 true",
                        "declared-dead demo-1 true");
    }

    @Test
    void aHandoverByBullyIsNoIncident() {
        view = view.withLeadership(new Leadership(Optional.of("demo-0"), 3, Optional.of(Leadership.Source.BULLY)));
        raft(0, RaftRole.FOLLOWER, 1);
        log.handingOver(Duration.ofSeconds(30));
        view = view.withLeadership(Leadership.none(3));
        raft(30, RaftRole.FOLLOWER, 1);

        assertThat(seen()).noneMatch(incident -> incident.startsWith("leadership-lost"));
    }

    @Test
    void theStatusHasTheLastSixteenWithTheirAges() {
        view = view.withConfig(TestAgent.config(0, MembershipMode.SWIM, ConsensusMode.HYBRID));
        for (int fallbacks = 0; fallbacks <= 20; fallbacks++) {
            view = view.withConsensusFallback(
                    new FallbackState(true, false, Optional.empty(), Optional.empty(), fallbacks));
            raft(20 * fallbacks, RaftRole.FOLLOWER, 1);
        }
        JsonObject shown = Documents.incidents(log.incidents(), Duration.ofSeconds(401));
        assertThat(shown.getLong("count")).isEqualTo(20);
        assertThat(shown.getJsonArray("latest")).hasSize(16);
        assertThat(shown.getJsonArray("latest").getJsonObject(15))
                .isEqualTo(new JsonObject(
                        "{\"kind\": \"fallback\", \"member\": \"demo-0\", \"shadow\": false, \"age_seconds\": 1.0}"));
    }

    private void raft(int second, RaftRole role, long term) {
        var peer = new AgentView.RaftPeer(
                Optional.empty(),
                term,
                role,
                List.of(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                Optional.empty(),
                false,
                Optional.empty());
        log.observe(view.withNow(Duration.ofSeconds(second))
                .withRaft(new AgentView.RaftView(
                        true, true, false, Optional.empty(), Optional.of(peer), Optional.empty())));
    }

    private List<String> seen() {
        return log.incidents().latest().stream()
                .map(incident -> incident.kind().token() + " " + incident.member() + " " + incident.shadow())
                .toList();
    }
}
