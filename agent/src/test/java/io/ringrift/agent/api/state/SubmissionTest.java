package io.ringrift.agent.api.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.Replica;
import io.ringrift.agent.state.compat.SubmissionChecks;
import io.ringrift.agent.state.compat.WritableKinds;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A report counts only for the item that was claimed, and not for a later one with its id. */
class SubmissionTest {
    private static final String REPORT = "{'node_id': 'w', 'attempt': 1, 'submission': %d%s}";

    private final ClockedRoutes agent = new ClockedRoutes();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            /work/{id}/start     | false | ""
            /work/{id}/heartbeat | true  | ", 'progress': 1"
            /work/{id}/complete  | true  | ""
            /work/{id}/complete  | false | ", 'next_types': ['t']"
            /work/{id}/fail      | true  | ""
            /work/{id}/release   | false | ""
            /work/{id}/release   | true  | ""
            /work/{id}/release   | true  | ", 'progress': 1"
            /work/{id}/postpone  | true  | ", 'after_seconds': 1"
            /work-bulk/complete  | true  | ", 'work_id': 'x'"
            """)
    void everyStepOfTheOldJobIsRefused(String route, boolean runs, String fields) {
        long old = Instant.parse(submitAndClaim().getString("created_at")).toEpochMilli();
        agent.post("/work/{id}/start", REPORT.formatted(old, ""));
        agent.passMillis(11_000);
        agent.send("DELETE", "/work/{id}", "");
        long present = submitAndClaim().getLong("submission");
        if (runs) {
            agent.post("/work/{id}/start", REPORT.formatted(present, ""));
        }
        JsonObject before = item();

        assertThat(agent.send("POST", route, REPORT.formatted(old, fields)).encode())
                .contains("the id was submitted again");
        assertThat(item()).isEqualTo(before);

        agent.post(route, REPORT.formatted(present, fields));
        assertThat(item()).isNotEqualTo(before);
    }

    @Test
    void theEndOfTheOldJobFreesItsPlaceInTheLimit() {
        agent.name = "t";
        agent.send("PUT", "/work-types/{type}/limit", "{'limit': 1}");
        agent.name = "x";
        long old = Instant.parse(submitAndClaim().getString("created_at")).toEpochMilli();
        agent.post("/work/{id}/start", REPORT.formatted(old, ""));
        agent.passMillis(11_000);
        agent.send("DELETE", "/work/{id}", "");
        submit();

        agent.send("POST", "/work/{id}/heartbeat", REPORT.formatted(old, ""));
        assertThat(claim()).isEmpty();
        agent.send("POST", "/work/{id}/fail", REPORT.formatted(old, ""));
        assertThat(claim()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"11, false", "12, true", ", false"})
    void workersGetTheSubmissionOnlyIfEveryVoterReadsIt(Integer otherVoter, boolean isGiven) throws IOException {
        Replica replica = new Replica();
        replica.add("x", 50);
        byte[] answer = replica.ask(new Command.ClaimWork("w", Set.of(), 1)).encode();
        List<OptionalInt> voters = List.of(
                OptionalInt.of(EntryKinds.HIGHEST_READ),
                otherVoter == null ? OptionalInt.empty() : OptionalInt.of(otherVoter));

        byte[] offered = SubmissionChecks.offer(answer, new WritableKinds(EntryKinds.USUAL, voters, Integer.MAX_VALUE));

        assertThat(((Answer.Claimed) Answer.decode(offered)).checksSubmissions())
                .isEqualTo(isGiven);
    }

    private JsonObject submitAndClaim() {
        submit();
        return claim().getJsonObject(0);
    }

    private void submit() {
        agent.post(
                "/work",
                "{'work_id': 'x', 'work_type': 't', 'timeout_seconds': 10, 'max_attempts': 1, 'heartbeat_seconds': 60}");
    }

    private JsonArray claim() {
        return agent.post("/work/claim", "{'node_id': 'w'}").getJsonArray("items");
    }

    private JsonObject item() {
        return agent.send("GET", "/work/{id}", "");
    }
}
