package io.ringrift.agent.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringrift.agent.contract.OpenApi;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** No route acts as if a condition held that it has not read. */
class UnreadConditionsTest {
    private static final String EPOCH = "Ringrift-Epoch";

    /** The clients send their epoch to these routes, which concern only the caller. */
    private static final Set<String> OF_CALLER =
            Set.of("/peers", "/peers/{follower}", "/leader/tasks/{id}/renew", "/leader/tasks/{id}/release");

    private static TestAgent agent;

    record Operation(String method, String path) {
        JsonNode document() {
            return OpenApi.operation(method, path);
        }

        List<String> parameters(String place) {
            return document()
                    .path("parameters")
                    .valueStream()
                    .map(OpenApi::resolve)
                    .filter(parameter -> parameter.get("in").asText().equals(place))
                    .map(parameter -> parameter.get("name").asText())
                    .toList();
        }

        void refuses(String query, String body, String cause, String... headers) {
            HttpRequest.Builder request = HttpRequest.newBuilder(agent.uri(path.replaceAll("\\{\\w+}", "x") + query))
                    .header("Authorization", "Bearer " + TestAgent.TOKEN)
                    .method(method, HttpRequest.BodyPublishers.ofString(body));
            HttpResponse<String> answer = agent.send(headers.length == 0 ? request : request.headers(headers));
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(400);
            assertThat(answer.body()).contains(cause);
        }
    }

    @BeforeAll
    static void start() {
        agent = TestAgent.standard();
    }

    @AfterAll
    static void stop() {
        agent.close();
    }

    /** All changes and reads of the state, without the routes between agents and the question for room. */
    static Stream<Operation> operations() {
        return OpenApi.DOCUMENT
                .get("paths")
                .propertyStream()
                .filter(path -> !path.getKey().matches("/(cluster|swim)/.*"))
                .flatMap(path -> path.getValue()
                        .propertyStream()
                        .filter(method -> method.getValue().has("security"))
                        .map(method -> new Operation(method.getKey().toUpperCase(Locale.ROOT), path.getKey())));
    }

    @ParameterizedTest
    @MethodSource("operations")
    void aConditionInTheWrongPlaceIsRefused(Operation route) {
        boolean takesBody = route.document().has("requestBody");
        String body = takesBody ? "{}" : "";

        route.refuses("?if_versoin=1", body, "Parameter if_versoin");
        route.refuses("?Ringrift-Epoch=1", body, "Parameter " + EPOCH);
        for (String header : List.of("X-Ringrift-Epoch", "Ringrift_Epoch", "Ringrift-Epoc", "Epoch")) {
            route.refuses("", body, "Header " + header, header, "1");
        }
        route.parameters("query").forEach(name -> route.refuses("", body, "Header " + name, name, "1"));
        if (!takesBody) {
            route.refuses("", "{\"if_version\": 1}", "takes no body");
        } else if (!route.path().equals("/raft/restore")) {
            route.refuses("", "{\"if_version\": \"seven\"}", "if_version");
        }
        if (!route.method().equals("GET")) {
            route.refuses("", body, "Header If-Match", "If-Match", "1");
            route.refuses("", body, "Header If-Version", "If-Version", "1");
            if (!route.parameters("header").contains(EPOCH) && !OF_CALLER.contains(route.path())) {
                route.refuses("", body, "Header " + EPOCH, EPOCH, "1");
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            POST   | /work/x/start     | {"node_id": "w"}                  | attempt is missing
            POST   | /work/x/heartbeat | {"node_id": "w"}                  | attempt is missing
            POST   | /work/x/complete  | {"node_id": "w"}                  | attempt is missing
            POST   | /work/x/fail      | {"node_id": "w", "attempt": null} | attempt is missing
            PUT    | /kv/x             | {"value": 1, "if_version": null}  | not null
            POST   | /work-bulk/delete | {"type": "t", "status": null}     | not null
            POST   | /jobs/x/complete  | {"node_id": null}                 | not null
            DELETE | /kv/x?if_version=1&if_version=2 | {}                  | several values
            """)
    void aMissingOrAmbiguousConditionIsRefused(String method, String path, String body, String cause) {
        new Operation(method, path).refuses("", body, cause);
    }

    @ParameterizedTest
    @CsvSource({"DELETE, /peers/x, Ringrift-Epoch", "DELETE, /kv/x, X-Forwarded-Prefix", "GET, /kv, If-None-Match"})
    void whatClientsAndProxiesAddIsTaken(String method, String path, String header) {
        HttpResponse<String> answer = agent.send(HttpRequest.newBuilder(agent.uri(path))
                .header("Authorization", "Bearer " + TestAgent.TOKEN)
                .header(header, "1")
                .method(method, HttpRequest.BodyPublishers.ofString("{}")));

        assertThat(answer.statusCode()).as(answer.body()).isNotEqualTo(400);
    }
}
