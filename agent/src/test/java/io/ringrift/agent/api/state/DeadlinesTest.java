package io.ringrift.agent.api.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.http.Route;
import io.ringrift.agent.http.validation.Body;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Each duration in a request's body ends at its time, and not a millisecond earlier. */
class DeadlinesTest {
    private static final String WORKER = "{'node_id': 'w'}";
    private static final String ACQUIRE = "/locks/{name}/acquire";

    /** @param seconds how long after the steps the deadline is */
    record Row(
            String path,
            String field,
            String when,
            int seconds,
            Consumer<ClockedRoutes> steps,
            Predicate<ClockedRoutes> hasEnded) {
        @Override
        public String toString() {
            return path + " " + field + ", " + when;
        }
    }

    private static final List<Row> ROWS = Stream.of(
                    locksAndCordons(), delays(), claims("/work"), claims("/work-sweeps/{name}"))
            .flatMap(List::stream)
            .toList();

    private static List<Row> locksAndCordons() {
        String lock = "{'owner': 'a', 'ttl_seconds': 7}";
        String cordon = "/members/{id}/cordon";
        return List.of(
                new Row(
                        ACQUIRE,
                        "ttl_seconds",
                        "unset",
                        300,
                        agent -> agent.post(ACQUIRE, "{'owner': 'a'}"),
                        DeadlinesTest::lockIsFree),
                new Row(
                        ACQUIRE,
                        "ttl_seconds",
                        "acquired",
                        7,
                        agent -> agent.post(ACQUIRE, lock),
                        DeadlinesTest::lockIsFree),
                new Row(
                        ACQUIRE,
                        "ttl_seconds",
                        "renewed",
                        7,
                        agent -> {
                            long token = agent.post(ACQUIRE, lock).getLong("token");
                            agent.passMillis(5_000);
                            agent.post("/locks/{name}/renew", "{'owner': 'a', 'token': " + token + "}");
                        },
                        DeadlinesTest::lockIsFree),
                new Row(
                        cordon,
                        "ttl_seconds",
                        "set",
                        7,
                        agent -> {
                            agent.post("/work", "{'work_type': 't'}");
                            agent.post(cordon, "{'ttl_seconds': 7}");
                        },
                        DeadlinesTest::canClaim));
    }

    private static List<Row> delays() {
        Consumer<ClockedRoutes> running =
                claimed("/work", "'retry_seconds': 60").andThen(report("start"));
        return Map.of("/work/{id}/fail", "retry_seconds", "/work/{id}/postpone", "after_seconds").entrySet().stream()
                .map(delay -> new Row(
                        delay.getKey(),
                        delay.getValue(),
                        "reported",
                        7,
                        running.andThen(agent -> agent.post(
                                delay.getKey(), "{'node_id': 'w', 'attempt': 1, '" + delay.getValue() + "': 7}")),
                        DeadlinesTest::canClaim))
                .toList();
    }

    private static List<Row> claims(String path) {
        Consumer<ClockedRoutes> leased = claimed(path, "'heartbeat_seconds': 7");
        return List.of(
                new Row(path, "heartbeat_seconds", "claimed", 7, leased, DeadlinesTest::canClaim),
                new Row(
                        path,
                        "heartbeat_seconds",
                        "started",
                        7,
                        leased.andThen(report("start")),
                        DeadlinesTest::canClaim),
                new Row(
                        path,
                        "heartbeat_seconds",
                        "renewed",
                        7,
                        leased.andThen(report("start")).andThen(report("heartbeat")),
                        DeadlinesTest::canClaim),
                new Row(
                        path,
                        "timeout_seconds",
                        "not renewed by a heartbeat",
                        5,
                        claimed(path, "'timeout_seconds': 7, 'heartbeat_seconds': 60")
                                .andThen(report("start"))
                                .andThen(report("heartbeat")),
                        DeadlinesTest::canClaim),
                new Row(
                        path,
                        "retry_seconds",
                        "failed",
                        7,
                        claimed(path, "'retry_seconds': 7")
                                .andThen(report("start"))
                                .andThen(report("fail")),
                        DeadlinesTest::canClaim),
                new Row(
                        path,
                        "hold_seconds",
                        "completed",
                        900_000,
                        claimed(path, "'hold_seconds': 900000")
                                .andThen(report("start"))
                                .andThen(report("complete")),
                        agent -> !agent.send("GET", "/work/{id}", "").containsKey("hold_seconds")));
    }

    @ParameterizedTest
    @FieldSource("ROWS")
    void endsAtItsTime(Row row) {
        ClockedRoutes agent = new ClockedRoutes();
        row.steps().accept(agent);

        agent.passMillis(row.seconds() * 1_000L - 1);
        assertThat(row.hasEnded().test(agent)).as("a millisecond early").isFalse();
        agent.passMillis(1);
        assertThat(row.hasEnded().test(agent)).as("at the deadline").isTrue();
    }

    @Test
    void everyDurationHasARow() {
        List<String> accepted = new ArrayList<>();
        for (Route route : new ClockedRoutes().routes) {
            if (route.body() instanceof Body.Json json) {
                // A wait belongs to the connection, and does not reach the state.
                json.shape().fields().stream()
                        .filter(field -> field.name().matches("(?!wait_).*_(seconds|ms)"))
                        .forEach(field -> accepted.add(route.path() + " " + field.name()));
            }
        }

        assertThat(ROWS).map(row -> row.path() + " " + row.field()).hasSameElementsAs(accepted);
    }

    private static boolean lockIsFree(ClockedRoutes agent) {
        return agent.send("POST", ACQUIRE, "{'owner': 'b'}").containsKey("token");
    }

    private static boolean canClaim(ClockedRoutes agent) {
        return !agent.post("/work/claim", "{'node_id': 'x'}")
                .getJsonArray("items")
                .isEmpty();
    }

    private static Consumer<ClockedRoutes> claimed(String path, String terms) {
        String items = path.equals("/work") ? "" : ", 'items': [{'number': 0}]";
        return agent -> {
            agent.post(path, "{'work_type': 't', " + terms + items + "}");
            agent.name = agent.post("/work/claim", WORKER)
                    .getJsonArray("items")
                    .getJsonObject(0)
                    .getString("work_id");
        };
    }

    /** The worker reports two seconds after the step before. */
    private static Consumer<ClockedRoutes> report(String step) {
        return agent -> {
            agent.passMillis(2_000);
            agent.post("/work/{id}/" + step, "{'node_id': 'w', 'attempt': 1}");
        };
    }
}
