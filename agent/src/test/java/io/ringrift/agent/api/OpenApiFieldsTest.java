package io.ringrift.agent.api;

import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.ringrift.agent.http.Route;
import io.ringrift.agent.http.validation.Body;
import io.ringrift.agent.http.validation.Shape;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/** The OpenAPI document names the body fields and query parameters that each route accepts. */
class OpenApiFieldsTest {
    private JsonObject document;

    @Test
    void documentedFieldsAreThoseThatTheRoutesCheck() {
        try (TestAgent agent = TestAgent.standard()) {
            document = TestAgent.json(agent.get("/openapi.json"));
            assertSoftly(softly -> TestAgent.routes(agent).routes().forEach(route -> compare(route, softly)));
        }
    }

    private void compare(Route route, SoftAssertions softly) {
        String name = route.method() + " " + route.path();
        JsonObject operation = document.getJsonObject("paths")
                .getJsonObject(route.path())
                .getJsonObject(route.method().toLowerCase(Locale.ROOT));
        var parameters = softly.assertThat(queryParameters(operation)).as("query parameters of %s", name);
        if (route.query().strict()) {
            parameters.hasSameElementsAs(route.query().parameters().keySet());
        } else {
            route.query().parameters().keySet().forEach(parameters::contains);
        }
        if (route.body() instanceof Body.Json json && !json.shape().fields().isEmpty()) {
            List<Shape.Field> fields = json.shape().fields().stream()
                    .filter(field -> !field.check().allowed().startsWith("left out"))
                    .toList();
            JsonObject schema = bodySchema(operation);
            softly.assertThat(
                            schema.getJsonObject("properties", new JsonObject()).fieldNames())
                    .as("fields of %s", name)
                    .hasSameElementsAs(fields.stream().map(Shape.Field::name).toList());
            softly.assertThat(schema.getJsonArray("required", new JsonArray()).stream()
                            .toList())
                    .as("required fields of %s", name)
                    .hasSameElementsAs(fields.stream()
                            .filter(Shape.Field::required)
                            .map(Shape.Field::name)
                            .toList());
        }
    }

    private List<String> queryParameters(JsonObject operation) {
        return operation.getJsonArray("parameters", new JsonArray()).stream()
                .map(this::resolve)
                .filter(parameter -> "query".equals(parameter.getString("in")))
                .map(parameter -> parameter.getString("name"))
                .toList();
    }

    /** Returns the schema of one object, also if the route takes a list of them. */
    private JsonObject bodySchema(JsonObject operation) {
        JsonObject schema = resolve(JsonPointer.from("/requestBody/content/application~1json/schema")
                .queryJson(operation));
        return resolve(
                schema.containsKey("oneOf")
                        ? schema.getJsonArray("oneOf").getValue(0)
                        : schema.getValue("items", schema));
    }

    private JsonObject resolve(Object value) {
        JsonObject object = (JsonObject) value;
        String reference = object.getString("$ref");
        return reference == null
                ? object
                : resolve(JsonPointer.fromURI(URI.create(reference)).queryJson(document));
    }
}
