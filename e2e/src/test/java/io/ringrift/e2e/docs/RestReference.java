package io.ringrift.e2e.docs;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Renders the agent's OpenAPI document as the page of the manual. */
final class RestReference {
    private static final String HEAD = """
            # REST API

            `make docs` generates this page from the document that every agent serves at `/openapi.json`.
            [state.md](../use/state.md) has examples.

            """;
    private static final String FIELDS = "| field | type | default | description |\n|---|---|---|---|\n";

    /** Limits from here on come only from the width of a number. */
    private static final long MAX_SHOWN_LIMIT = (1L << 53) - 1;

    private final JsonNode api;
    private final StringBuilder page = new StringBuilder(HEAD);

    private RestReference(JsonNode api) {
        this.api = api;
    }

    static String of(JsonNode api) {
        RestReference reference = new RestReference(api);
        reference.introduction();
        reference.errors();
        reference.sharedParameters();
        api.path("tags").forEach(reference::routes);
        reference.schemas();
        return reference.page.toString();
    }

    private void introduction() {
        page.append(text(api.path("info"))).append("\n\n");
        page.append("Routes marked *Token* need the header `Authorization: Bearer TOKEN`. ");
        page.append("Those marked *State* need it too, [except on loopback](../operate/security.md). ");
        page.append("All others are open.\n\n");
        Stream<String> tags =
                api.path("tags").valueStream().map(tag -> tag.path("name").asText());
        page.append(Stream.of(Stream.of("Errors", "Shared parameters"), tags, Stream.of("Schemas"))
                .flatMap(headings -> headings)
                .map(RestReference::link)
                .collect(joining(" · ", "", "\n")));
    }

    private void errors() {
        JsonNode error = api.at("/components/schemas/Error");
        page.append("\n## Errors\n\n").append(text(error));
        page.append("\n\n| status | code | meaning |\n|---|---|---|\n");
        error.at("/properties/code/x-codes")
                .properties()
                .forEach(code -> page.append("| %s | `%s` | %s |\n"
                        .formatted(code.getValue().path("status"), code.getKey(), text(code.getValue()))));
    }

    private void sharedParameters() {
        page.append("\n## Shared parameters\n\n").append(FIELDS);
        api.at("/components/parameters").forEach(parameter -> page.append(parameterRow(parameter)));
    }

    private void routes(JsonNode tag) {
        String name = tag.path("name").asText();
        page.append("\n## %s\n\n%s\n".formatted(name, text(tag)));
        for (Map.Entry<String, JsonNode> path : api.path("paths").properties()) {
            for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
                if (method.getValue().at("/tags/0").asText().equals(name)) {
                    route(method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(), method.getValue());
                }
            }
        }
    }

    /** An empty requirement makes the token optional. */
    private static String access(JsonNode security) {
        if (security.isMissingNode()) {
            return "";
        }
        return security.valueStream().anyMatch(JsonNode::isEmpty) ? "*State.* " : "*Token.* ";
    }

    private void route(String name, JsonNode operation) {
        page.append("\n### `%s`\n\n%s".formatted(name, access(operation.path("security"))));
        page.append((operation.path("summary").asText() + " " + text(operation)).strip());

        List<String> rows = new ArrayList<>();
        List<String> shared = new ArrayList<>();
        for (JsonNode parameter : operation.path("parameters")) {
            if (parameter.has("$ref")) {
                shared.add("`" + resolved(parameter).path("name").asText() + "`");
            } else {
                rows.add(parameterRow(parameter));
            }
        }
        page.append(shared.isEmpty() ? "\n" : " Takes " + String.join(" and ", shared) + ".\n");
        for (Map.Entry<String, JsonNode> body :
                operation.at("/requestBody/content").properties()) {
            JsonNode schema = body.getValue().path("schema");
            if (schema.has("properties")) {
                rows.addAll(fieldRows(schema, "", true));
            } else {
                page.append("\nBody (%s): %s.\n".formatted(body.getKey(), type(schema)));
            }
        }
        table(rows);
        responses(operation.path("responses"));
    }

    private void responses(JsonNode responses) {
        List<String> errors = new ArrayList<>();
        for (Map.Entry<String, JsonNode> response : responses.properties()) {
            if (response.getValue().has("$ref")) {
                errors.add(response.getKey());
                continue;
            }
            JsonNode schema = response.getValue().at("/content/application~1json/schema");
            String named = schema.has("$ref") || schema.has("allOf") ? " " + type(schema) : "";
            page.append("\n**%s**%s: %s\n".formatted(response.getKey(), named, text(response.getValue())));
            table(fieldRows(schema, "", false));
            JsonNode events = response.getValue().findPath("x-events");
            if (!events.isEmpty()) {
                page.append(events.propertyStream()
                        .map(event -> "`%s` (%s)".formatted(event.getKey(), type(event.getValue())))
                        .collect(joining(", ", "\nEvents and their data: ", ".\n")));
            }
        }
        errors.remove("default");
        if (!errors.isEmpty()) {
            page.append(errors.stream().sorted().collect(joining(", ", "\nErrors: ", ".\n")));
        }
    }

    private void schemas() {
        page.append("\n## Schemas\n");
        String requests = api.path("paths").findValues("requestBody").toString();
        for (Map.Entry<String, JsonNode> schema : api.at("/components/schemas").properties()) {
            page.append("\n### ").append(schema.getKey()).append('\n');
            if (schema.getValue().has("description")) {
                page.append('\n').append(text(schema.getValue())).append('\n');
            }
            table(fieldRows(schema.getValue(), "", requests.contains("/" + schema.getKey() + "\"")));
        }
    }

    private void table(List<String> rows) {
        if (!rows.isEmpty()) {
            page.append('\n').append(FIELDS).append(String.join("", rows));
        }
    }

    private static String parameterRow(JsonNode parameter) {
        String name = "`%s` (%s)"
                .formatted(parameter.path("name").asText(), parameter.path("in").asText());
        return row(name, parameter.path("schema"), parameter.path("required").asBoolean(), text(parameter));
    }

    /** Only requests mark their required fields, since a reader of responses need not send anything. */
    private static List<String> fieldRows(JsonNode schema, String prefix, boolean request) {
        List<String> rows = new ArrayList<>();
        schema.path("allOf").forEach(part -> rows.addAll(fieldRows(part, prefix, request)));
        for (Map.Entry<String, JsonNode> field : schema.path("properties").properties()) {
            String name = prefix + field.getKey();
            boolean required = request
                    && schema.path("required")
                            .valueStream()
                            .anyMatch(key -> key.asText().equals(field.getKey()));
            rows.add(row("`" + name + "`", field.getValue(), required, text(field.getValue())));
            rows.addAll(fieldRows(field.getValue(), name + ".", request));
            rows.addAll(fieldRows(field.getValue().path("items"), name + "[].", request));
        }
        return rows;
    }

    private static String row(String name, JsonNode schema, boolean required, String description) {
        String preset = schema.has("default") ? literal(schema.get("default")) : required ? "required" : "";
        return "| %s | %s | %s | %s |\n".formatted(name, type(schema), preset, description);
    }

    private static String type(JsonNode schema) {
        if (schema.has("$ref")) {
            return link(schema.get("$ref").asText().replaceFirst(".*/", ""));
        }
        if (schema.has("x-codes")) {
            return "one of the " + link("Errors");
        }
        if (schema.has("enum")) {
            return schema.get("enum").valueStream().map(RestReference::literal).collect(joining(", "));
        }
        for (String combination : List.of("oneOf", "anyOf", "allOf")) {
            if (schema.has(combination)) {
                return schema.get(combination)
                        .valueStream()
                        .map(RestReference::type)
                        .collect(joining(combination.equals("allOf") ? " and " : " or "));
            }
        }
        JsonNode type = schema.path("type");
        String name = type.isArray()
                ? type.valueStream().map(JsonNode::asText).collect(joining(" or "))
                : type.asText("any JSON");
        if (schema.has("items")) {
            return name + range(schema, "minItems", "maxItems", " items") + " of " + type(schema.get("items"));
        }
        if (schema.path("additionalProperties").isObject()) {
            return name + " of " + type(schema.get("additionalProperties"));
        }
        return name + constraints(schema);
    }

    private static String constraints(JsonNode schema) {
        return range(schema, "minimum", "maximum", "")
                + range(schema, "minLength", "maxLength", " characters")
                + (schema.path("format").asText().equals("date-time") ? " (RFC 3339)" : "")
                + (schema.has("pattern") ? " (" + literal(schema.get("pattern")) + ")" : "");
    }

    private static String range(JsonNode schema, String low, String high, String unit) {
        if (schema.has(high) && schema.get(high).asLong() < MAX_SHOWN_LIMIT) {
            String from = schema.has(low) ? schema.get(low) + " to " : "at most ";
            return " (" + from + schema.get(high) + unit + ")";
        }
        return schema.has(low) ? " (at least " + schema.get(low) + unit + ")" : "";
    }

    private static String literal(JsonNode value) {
        return "`" + (value.isTextual() ? value.asText() : value.toString()).replace("|", "\\|") + "`";
    }

    private static String link(String heading) {
        return "[%s](#%s)".formatted(heading, Markdown.anchor(heading));
    }

    private static String text(JsonNode node) {
        return node.path("description").asText("").replace("|", "\\|").replace("\n", " ");
    }

    private JsonNode resolved(JsonNode reference) {
        return api.at(reference.get("$ref").asText().substring(1));
    }
}
