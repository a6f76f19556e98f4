package io.ringrift.operator.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** docs/reference/resource.md is what the CRD says, for people who read rather than explain. */
class CrdReferenceTest {
    private static final Path REFERENCE = Path.of("..", "docs/reference/resource.md");
    private static final String HEAD = """
            # The custom resource

            `RingRiftCluster`, `ringrift.io/v1alpha1`, short name `rrc`. `make crd` generates this page from the CRD. `kubectl explain rrc.spec` shows the same text.
            Pod and claim templates have the standard Kubernetes schemas, which are not repeated here.
            """;
    private static final String POOL_HEAD = """

            # The pool

            `RingRiftPool`, `ringrift.io/v1alpha1`, short name `rrp`. [Pools](../use/pools.md) explains how it is used.
            """;

    @Test
    void isTheOneCheckedIn() throws IOException {
        String made = HEAD + reference("ringriftclusters", "") + POOL_HEAD + reference("ringriftpools", "pool ");
        if (Boolean.getBoolean("ringrift.crd.update")) {
            Files.writeString(REFERENCE, made);
        }

        assertThat(Files.readString(REFERENCE))
                .as("run `make crd` after a change of the types")
                .isEqualTo(made);
    }

    private static String reference(String plural, String prefix) throws IOException {
        JsonNode crd = new ObjectMapper(new YAMLFactory())
                .readTree(Path.of("..", "crds", plural + ".ringrift.io.yaml").toFile());
        JsonNode schema = crd.at("/spec/versions/0/schema/openAPIV3Schema");
        var out = new StringBuilder();
        for (String part : new String[] {"spec", "status"}) {
            JsonNode root = schema.path("properties").path(part);
            out.append("\n## ").append(prefix).append(part).append("\n\n");
            out.append(text(root)).append("\n\n| field | type | default | |\n|---|---|---|---|\n");
            rows(root, "", out);
            if (part.equals("spec")) {
                // Some are rules of the whole resource, because they read its name or its status too.
                rules(schema, out);
            }
        }
        return out.toString();
    }

    private static void rows(JsonNode schema, String path, StringBuilder out) {
        schema.path("properties").properties().forEach(field -> {
            JsonNode property = field.getValue();
            String name = path + field.getKey();
            out.append("| `%s` | %s | %s | %s |\n".formatted(name, type(property), preset(property), text(property)));
            if (!name.equals("template")
                    && !name.equals("volumeClaimTemplates")
                    && !name.endsWith("resources")
                    && !name.endsWith("httpFrom")
                    && !name.endsWith("securityContext")) {
                rows(property, name + ".", out);
                rows(property.path("items"), name + "[].", out);
            }
        });
    }

    private static void rules(JsonNode root, StringBuilder out) {
        String rules = root.findValues("x-kubernetes-validations").stream()
                .flatMap(JsonNode::valueStream)
                .map(rule -> rule.path("message").asText())
                .distinct()
                .map(message -> "- " + message + "\n")
                .collect(Collectors.joining());
        if (!rules.isEmpty()) {
            out.append("\nThe API server rejects an invalid resource with one of these messages:\n\n")
                    .append(rules);
        }
    }

    private static String type(JsonNode property) {
        if (property.has("enum")) {
            return property.path("enum")
                    .valueStream()
                    .map(value -> "`" + value.asText() + "`")
                    .collect(Collectors.joining(", "));
        }
        String type = property.path("type").asText("number or string");
        return type.equals("array") ? "list of " + type(property.path("items")) : type + range(property);
    }

    private static String range(JsonNode property) {
        if (property.has("maximum")) {
            return ", " + property.path("minimum").asLong() + " to "
                    + property.path("maximum").asLong();
        }
        return property.has("minimum")
                ? ", at least " + property.path("minimum").asLong()
                : "";
    }

    /** The default of a section is only its fields' defaults once more. */
    private static String preset(JsonNode property) {
        JsonNode preset = property.path("default");
        return preset.isMissingNode() || preset.isObject()
                ? ""
                : "`" + preset.toString().replace("\"", "") + "`";
    }

    private static String text(JsonNode property) {
        return property.path("description").asText("").replace("|", "\\|").replace("\n", " ");
    }
}
