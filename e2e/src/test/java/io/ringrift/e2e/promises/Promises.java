package io.ringrift.e2e.promises;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What users call, read from the sources of some version: lists of lines, by name. They come from the documents that other tests hold to the code, and from the
 * sources where there is none.
 */
final class Promises {
    /** Begins a line that asks something of users: such a one must not be added. */
    static final String NEEDS = "needs";

    private static final Pattern ROW = Pattern.compile("(?m)^\\| (`.*) \\|$");
    private static final Pattern TARGET = Pattern.compile("(?m)^([a-z0-9-]+):.*## ");
    private static final Pattern INSTRUCTION =
            Pattern.compile("(?m)^(ENTRYPOINT|USER|ENV|VOLUME|EXPOSE|WORKDIR) (.*)$");
    private static final Pattern LOG_LINE =
            Pattern.compile("(Level\\.\\w+,\\s*)?\"(\\[[A-Z][A-Za-z ]*] (?:[^\"\\\\]|\\\\.)*)\"");
    private static final Pattern OWN_NAME = Pattern.compile("\\bringrift\\.io/[a-z-]+\\b");

    private final Path tree;
    private final KubernetesSerialization reader = new KubernetesSerialization();

    private Promises(Path tree) {
        this.tree = tree;
    }

    static Map<String, Set<String>> of(Path tree) throws IOException {
        Promises read = new Promises(tree);
        return new TreeMap<>(Map.of(
                "rest", read.rest(),
                "configuration", read.configuration(),
                "metrics", read.metrics(),
                "log", read.log(),
                "resource", read.resource(),
                "chart", read.chart(),
                "commands", read.commands(),
                "java", JavaClientApi.of(tree)));
    }

    private String text(String file) throws IOException {
        return Files.readString(tree.resolve(file));
    }

    /** Released trees have all pages directly in docs/. */
    private String reference(String page) {
        return Files.isDirectory(tree.resolve("docs/reference")) ? "docs/reference/" + page : "docs/" + page;
    }

    private List<String> pagesOfAnnotations() throws IOException {
        try (Stream<Path> files = Files.walk(tree.resolve("docs"))) {
            return files.map(file -> tree.relativize(file).toString())
                    .filter(page ->
                            page.matches("docs/(operations|operate/.*)\\.md") || page.equals(reference("resource.md")))
                    .toList();
        }
    }

    private JsonNode document(String file) throws IOException {
        return reader.unmarshal(text(file), JsonNode.class);
    }

    private Set<String> rest() throws IOException {
        String before = "agent/src/main/resources/io/ringrift/agent/rest/openapi.json";
        JsonNode api = document(Files.exists(tree.resolve(before)) ? before : before.replace("/rest/", "/api/"));
        Set<String> lines = new TreeSet<>();
        api.path("paths")
                .properties()
                .forEach(path -> path.getValue().properties().forEach(method -> {
                    String name = method.getKey().toUpperCase(java.util.Locale.ROOT) + " " + path.getKey();
                    lines.add(name);
                    operation(lines, api, method.getValue(), name);
                }));
        api.at("/components/schemas/Error/properties/code/enum").forEach(code -> lines.add("code " + code.asText()));
        return lines;
    }

    private static void operation(Set<String> lines, JsonNode api, JsonNode operation, String name) {
        for (JsonNode given : operation.path("parameters")) {
            JsonNode parameter = Schema.resolved(api, given);
            String at = name + " takes " + parameter.path("name").asText();
            lines.addAll(Schema.lines(api, parameter.path("schema"), at, NEEDS));
            if (parameter.path("required").asBoolean()) {
                lines.add(NEEDS + " " + at);
            }
        }
        content(lines, api, operation.path("requestBody"), name + " takes", NEEDS);
        operation.path("responses").properties().forEach(status -> {
            String at = name + " answers " + status.getKey();
            lines.add(at);
            // Errors are all alike: what counts is the code.
            if (status.getKey().startsWith("2")) {
                content(lines, api, Schema.resolved(api, status.getValue()), at + " with", "");
            }
        });
    }

    private static void content(Set<String> lines, JsonNode api, JsonNode of, String at, String needs) {
        of.path("content")
                .properties()
                .forEach(type -> lines.addAll(Schema.lines(
                        api,
                        type.getValue().path("schema"),
                        at + " " + type.getKey().replace("application/json", "body"),
                        needs)));
    }

    private Set<String> configuration() throws IOException {
        Set<String> lines = new TreeSet<>();
        for (String[] row : rows(reference("configuration.md"), 5)) {
            for (String key : row[0].split(", alias ")) {
                lines.add(key + " is " + row[1] + " where it is not set");
                lines.add(key + " takes " + row[2]);
                lines.add(key + " " + row[3]);
            }
        }
        return lines;
    }

    private Set<String> metrics() throws IOException {
        Set<String> lines = new TreeSet<>();
        // The operator's table has no column of types.
        for (String[] row : rows(reference("metrics.md"), 3)) {
            if (!row[2].contains("| ")) {
                lines.addAll(List.of(row[0].split(", ")));
            }
        }
        for (String[] row : rows(reference("metrics.md"), 4)) {
            String name = row[0] + " (" + row[1] + ")";
            lines.add(name);
            // "route, method" are labels, "state: alive, failed" is one with its values.
            String[] label = row[2].split(": ");
            for (String each : row[2].isEmpty() ? new String[0] : label[label.length - 1].split(", ")) {
                lines.add(name + " with " + (label.length > 1 ? label[0] + " " : "") + each);
            }
        }
        return lines;
    }

    /** The rows of a page's tables that begin with a name, in so many columns. */
    private List<String[]> rows(String file, int columns) throws IOException {
        return ROW.matcher(text(file))
                .results()
                .map(row -> row.group(1).replace("`", "").split(" *\\| *", columns))
                .filter(row -> row.length == columns)
                .toList();
    }

    private Set<String> log() throws IOException {
        Set<String> lines = new TreeSet<>();
        for (String module : List.of("agent", "operator")) {
            try (Stream<Path> sources = Files.walk(tree.resolve(module + "/src/main/java"))) {
                for (Path source : sources.filter(file -> file.toString().endsWith(".java"))
                        .toList()) {
                    Matcher said = LOG_LINE.matcher(Files.readString(source));
                    while (said.find()) {
                        if (said.group(1) == null || !said.group(1).contains("DEBUG")) {
                            lines.add(module + ": " + said.group(2).strip());
                        }
                    }
                }
            }
        }
        return lines;
    }

    private Set<String> resource() throws IOException {
        JsonNode definition = document("crds/ringriftclusters.ringrift.io.yaml");
        Set<String> lines = new TreeSet<>();
        for (JsonNode version : definition.at("/spec/versions")) {
            String name = version.path("name").asText();
            version.at("/schema/openAPIV3Schema/properties").properties().forEach(part -> {
                String needs = part.getKey().equals("spec") ? NEEDS : "";
                lines.addAll(Schema.lines(definition, part.getValue(), name + " " + part.getKey(), needs));
            });
            version.path("additionalPrinterColumns")
                    .forEach(column ->
                            lines.add(name + " column " + column.path("name").asText() + " "
                                    + column.path("jsonPath").asText()));
        }
        for (String page : pagesOfAnnotations()) {
            OWN_NAME.matcher(text(page)).results().forEach(name -> lines.add("annotation or label " + name.group()));
        }
        // Kubernetes' own.
        lines.removeIf(line -> line.contains("spec.template.spec."));
        return lines;
    }

    private Set<String> chart() throws IOException {
        JsonNode schema = document("helm/ringrift/values.schema.json");
        Set<String> lines = Schema.lines(schema, schema, "values", NEEDS);
        defaults(lines, document("helm/ringrift/values.yaml"), "values");
        return lines;
    }

    private static void defaults(Set<String> lines, JsonNode value, String at) {
        if (value.isObject() && !value.isEmpty()) {
            value.properties().forEach(field -> defaults(lines, field.getValue(), at + "." + field.getKey()));
        } else {
            lines.add(at + " is " + value + " where it is left out");
        }
    }

    private Set<String> commands() throws IOException {
        Set<String> lines = new TreeSet<>();
        TARGET.matcher(text("Makefile")).results().forEach(target -> lines.add("make " + target.group(1)));
        for (String image : List.of("agent", "operator")) {
            INSTRUCTION
                    .matcher(text("Dockerfile." + image))
                    .results()
                    .forEach(line -> instruction(lines, "image " + image + ": " + line.group(1), line.group(2)));
        }
        return lines;
    }

    /** Several variables or ports may stand in one line, in any order. */
    private static void instruction(Set<String> lines, String name, String value) {
        boolean several = name.endsWith("ENV") || name.endsWith("EXPOSE");
        for (String each : several ? value.split(" ") : new String[] {value}) {
            lines.add(name + " " + each);
        }
    }
}
