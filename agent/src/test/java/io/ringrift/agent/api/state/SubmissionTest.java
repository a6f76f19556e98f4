package io.ringrift.agent.api.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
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
