package io.ringrift.agent.api.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.http.Route;
import io.ringrift.agent.http.validation.Body;
import io.ringrift.agent.http.validation.Shape;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every route that takes an epoch passes it on with each of its commands. */
class FencingTest {
    private static final String EPOCH = "Ringrift-Epoch";

    /** The required fields, and the optional ones that lead to other commands. */
    private static final JsonObject VALUES = new JsonObject("""
            {"node_id": "w", "attempt": 1, "work_id": "x", "work_type": "t", "value": 1, "limit": 1, "owner": "a",
             "token": 1, "reason": "r", "since": "2020-01-01T00:00:00Z", "after_seconds": 1, "prefix": "x",
             "next_types": ["t"], "progress": 1, "wait_seconds": 1}
            """);

    static Stream<Arguments> requests() {
        return new ClockedRoutes()
                .routes.stream()
                        .filter(route -> route.query().headers().containsKey(EPOCH))
                        .flatMap(route -> Stream.of(body(route, false), body(route, true))
                                .distinct()
                                .map(body -> Arguments.of(route.method(), route.path(), body)));
    }

    private static String body(Route route, boolean withOptions) {
        List<Shape.Field> fields =
                route.body() instanceof Body.Json json ? json.shape().fields() : List.of();
        JsonObject body = new JsonObject();
        fields.stream()
                // A bulk action needs one of its optional selectors.
                .filter(field -> withOptions || field.required() || field.name().equals("prefix"))
                .map(Shape.Field::name)
                .filter(VALUES::containsKey)
                .forEach(name -> body.put(name, VALUES.getValue(name)));
        return body.encode();
    }

    @ParameterizedTest
    @MethodSource("requests")
    void everyCommandHasTheEpoch(String method, String path, String body) {
        ClockedRoutes agent = new ClockedRoutes();
        agent.headers.set(EPOCH, "1");
        // Releasing an item takes a second command if it runs.
        agent.post("/work", "{'work_id': 'x', 'work_type': 't'}");
        agent.post("/work/claim", "{'node_id': 'w'}");
        agent.post("/work/{id}/start", "{'node_id': 'w', 'attempt': 1}");
        agent.asked.clear();

        JsonObject answer = agent.send(method, path, body);

        assertThat(agent.asked)
                .as("%s", answer)
                .extracting(asked -> asked.epoch())
                .containsOnly(OptionalLong.of(1));
    }
}
