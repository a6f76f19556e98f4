package io.ringrift.e2e.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringrift.e2e.Command;
import io.ringrift.e2e.Tools;
import io.ringrift.e2e.docs.Markdown;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chart's alerts and its dashboard, as Prometheus itself reads them. */
class AlertsTest {
    private static final String ALERTS = "metrics: {serviceMonitor: {enabled: true}, prometheusRule: {enabled: true}}";
    private static final Pattern SELECTOR = Pattern.compile("(ringrift_\\w+)(?:\\{[^}]*})?");
    private static final Pattern MATCHED = Pattern.compile("(\\w+) *(?:=~|!~|!=|=) *\"");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?(\\w+)");

    @TempDir
    private Path directory;

    private static List<JsonNode> alerts(String values) {
        return Rendered.stream(Rendered.of(values).one("PrometheusRule").at("/spec/groups/0/rules"))
                .toList();
    }

    private void promtool(String... arguments) {
        String programs =
                Command.run(Tools.project("hack/prometheus").toString()).ok().strip();
        Command.run(Stream.concat(Stream.of(programs + "/promtool"), Stream.of(arguments))
                        .toArray(String[]::new))
                .ok();
    }

    @Test
    void fireForTheirFaultsAndForNothingElse() throws IOException {
        Path tests = Tools.project("e2e/src/test/resources/alerts/alerts.yaml");
        Files.writeString(
                directory.resolve("rules.yaml"),
                Rendered.of(ALERTS).one("PrometheusRule").path("spec").toString());
        Path copy = Files.copy(tests, directory.resolve("alerts.yaml"));

        promtool("test", "rules", copy.toString());

        String tested = Files.readString(tests);
        assertThat(alerts(ALERTS))
                .allSatisfy(alert -> assertThat(tested)
                        .contains("alertname=\"" + alert.path("alert").asText() + "\", alertstate=\"firing\""));
    }

    @Test
    void sayHowBadItIsOfWhichClusterAndWhatToDo() throws IOException {
        Set<String> headings = Markdown.read(Tools.project("docs/on-call.md")).anchors();
        assertThat(alerts(ALERTS)).hasSizeGreaterThan(10).allSatisfy(alert -> {
            JsonNode annotations = alert.path("annotations");
            assertThat(alert.at("/labels/severity").asText()).isIn("critical", "warning");
            assertThat(annotations.path("summary").asText()).endsWith(".");
            if (!alert.path("alert").asText().equals("RingRiftOperatorDown")) {
                assertThat(annotations.path("summary").asText()).contains("{{ $labels.job }}");
                assertThat(annotations.path("description").asText()).contains("{{ $labels.job }}");
            }
            String[] runbook = annotations.path("runbook_url").asText().split("#");
            assertThat(runbook[0]).isEqualTo("https://github.com/ringrift/ringrift-k8s/blob/main/docs/on-call.md");
            assertThat(headings).contains(runbook[1]);
        });
        assertThat(alerts(
                        "metrics: {runbookUrl: 'https://wiki.example.com/ringrift', prometheusRule: {enabled: true}}"))
                .allSatisfy(
                        alert -> assertThat(alert.at("/annotations/runbook_url").asText())
                                .startsWith("https://wiki.example.com/ringrift#"));
    }

    @Test
    void theDashboardIsLoadedByTheSidecarAndAsksWhatPrometheusUnderstands() throws IOException {
        JsonNode made = Rendered.of(
                        "metrics: {dashboard: {enabled: true, labels: {team: a}, annotations: {grafana_folder: RingRift}}}")
                .one("ConfigMap");
        assertThat(made.at("/metadata/labels").path("grafana_dashboard").asText())
                .isEqualTo("1");
        assertThat(made.at("/metadata/labels").path("team").asText()).isEqualTo("a");
        assertThat(made.at("/metadata/annotations").path("grafana_folder").asText())
                .isEqualTo("RingRift");
        JsonNode dashboard =
                new ObjectMapper().readTree(made.at("/data/ringrift.json").asText());
        List<String> queries = dashboard.findValuesAsText("expr");
        assertThat(queries).hasSizeGreaterThan(20);
        assertThat(VARIABLE.matcher(dashboard.toString()).results().map(used -> used.group(1)))
                .as("variables, of which one is Grafana's own")
                .isSubsetOf(Stream.concat(
                                Stream.of("__rate_interval"),
                                dashboard.at("/templating/list").findValuesAsText("name").stream())
                        .toList());

        var rules = new ArrayList<Map<String, String>>();
        queries.forEach(query ->
                rules.add(Map.of("record", "panel:" + rules.size(), "expr", query.replace("$__rate_interval", "5m"))));
        Path file = directory.resolve("panels.yaml");
        new ObjectMapper()
                .writeValue(
                        file.toFile(),
                        Map.of("groups", List.of(Map.of("name", "panels", "rules", List.copyOf(rules)))));
        promtool("check", "rules", file.toString());
    }

    @Test
    void askForMetricsAndLabelsThatThereAre() throws IOException {
        Map<String, Set<String>> documented = Files.readString(Tools.project("docs/reference/metrics.md"))
                .lines()
                .filter(line -> line.startsWith("| `ringrift_"))
                .map(line -> line.split(" *\\| *"))
                .collect(Collectors.toMap(cells -> cells[1].replace("`", ""), AlertsTest::labels));
        String asked = (alerts(ALERTS) + Files.readString(Renderer.CHART.resolve("files/dashboard.json")))
                .replace("\\\"", "\"");
        var unknown = new TreeSet<String>();
        SELECTOR.matcher(asked).results().forEach(selector -> {
            Set<String> labels = documented.get(selector.group(1).replaceFirst("_(count|sum|bucket)$", ""));
            if (labels == null
                    || !MATCHED.matcher(selector.group())
                            .results()
                            .allMatch(matched -> labels.contains(matched.group(1)))) {
                unknown.add(selector.group());
            }
        });
        assertThat(unknown).isEmpty();
    }

    /** Those of a line of docs/reference/metrics.md, and those by which Prometheus tells clusters and pods apart. */
    private static Set<String> labels(String[] cells) {
        String own = cells[cells.length - 2].replaceFirst(":.*", "").replace(';', ',');
        return Stream.concat(
                        Stream.of(own.split(", ")),
                        cells[1].startsWith("`ringrift_cluster_")
                                ? Stream.of("namespace", "name")
                                : Stream.of("namespace", "job", "pod", "service"))
                .collect(Collectors.toUnmodifiableSet());
    }
}
