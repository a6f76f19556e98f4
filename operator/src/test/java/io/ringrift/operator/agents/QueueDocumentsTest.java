package io.ringrift.operator.agents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringrift.operator.observation.Demand;
import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.observation.MemberStates;
import io.ringrift.operator.observation.SuspendedWork;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueueDocumentsTest {
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

    @Test
    void readsWhoHoldsWork() {
        var answer = ok("""
                {"unfinished": 2, "applied_index": 9, "pending": 1, "nodes": [
                  {"node_id": "a", "cordons": [], "held": 2, "held_seconds": 60, "work": [{"work_id": "x"}]},
                  {"node_id": "b", "cordons": [{"owner": "user", "expires_in_seconds": null}], "held": 0, "held_seconds": null, "work": []}]}""");
        var held = new HeldWork(2, "x", NOW.minusSeconds(60));

        assertThat(QueueDocuments.overview(answer, NOW))
                .containsExactly(
                        new QueueDocuments.Node("a", Optional.of(held), Map.of()),
                        new QueueDocuments.Node("b", Optional.empty(), Map.of("user", Double.POSITIVE_INFINITY)));
        assertThat(QueueDocuments.suspended(answer, NOW)).isEqualTo(new SuspendedWork(9, 1, Map.of("a", held)));
    }

    @Test
    void readsDemandMembersAndIds() {
        var answer = ok("""
                {"types": {"t": {"claimable": 9, "held": 1, "completed": 2, "failed": 3, "paused": false, "limit": 5},
                           "u": {"claimable": 7, "held": 0, "completed": 0, "failed": 0, "paused": false, "limit": null}},
                 "members": [{"node_id": "a", "state": "ALIVE"}, {"node_id": "p-1", "state": "FAILED", "pool": "p"}],
                 "work_ids": ["x"]}""");

        assertThat(QueueDocuments.demand(answer, List.of("t", "u", "v"))).isEqualTo(new Demand(11, 1, 5));
        assertThat(QueueDocuments.members(answer)).isEqualTo(new MemberStates(Set.of(), Set.of("p-1"), Set.of(), true));
        assertThat(QueueDocuments.workIds(answer)).containsExactly("x");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "{\"unfinished\": 0}", "{\"nodes\": [{}], \"unfinished\": 0}"})
    void anIncompleteAnswerIsNotAnIdleQueue(String body) {
        assertThatThrownBy(() -> QueueDocuments.overview(ok(body), NOW)).hasMessage("its answer cannot be read");
    }

    @Test
    void anErrorIsNamedByItsCode() {
        var answer = new AgentClient.Answer(503, "{\"code\": \"NO_QUORUM\", \"error\": \"secret\"}");
        assertThatThrownBy(() -> QueueDocuments.overview(answer, NOW)).hasMessage("it answered 503 NO_QUORUM");
    }

    private static AgentClient.Answer ok(String body) {
        return new AgentClient.Answer(200, body);
    }
}
