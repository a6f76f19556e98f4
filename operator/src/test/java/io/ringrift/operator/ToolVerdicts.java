package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.KubeApi.Said;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Deploys one resource with Helm and Flux's libraries, and compares what each tool says with the manual's table. */
final class ToolVerdicts {
    private static final Path GITOPS = Path.of("../target/gitops").toAbsolutePath();
    private static final Path MANUAL = Path.of("../docs/operate/deployment-tools.md");
    private static final Map<String, String> KSTATUS =
            Map.of("succeed", "Current", "wait", "InProgress", "fail", "Failed");

    private final KubeApi api;
    private final String namespace;
    private final String kind;
    private final String name;
    private final Path chart;
    private final Path manifest;

    ToolVerdicts(KubeApi api, String namespace, String kind, String name, Path scratch) throws IOException {
        this.api = api;
        this.namespace = namespace;
        this.kind = kind;
        this.name = name;
        chart = scratch.resolve(name);
        manifest = Files.createDirectories(chart.resolve("templates")).resolve("resource.yaml");
        Files.writeString(chart.resolve("Chart.yaml"), "{apiVersion: v2, name: app, version: 1.0.0}");
    }

    /** Changes the chart; the next {@link #expect} deploys it. */
    ToolVerdicts spec(String spec) throws IOException {
        Files.writeString(manifest, """
                apiVersion: ringrift.io/v1alpha1
                kind: %s
                metadata: {name: %s, namespace: %s}
                spec: {%s}
                """.formatted(kind, name, namespace, spec));
        return this;
    }

    /** @param state words of one row of the table */
    void expect(String state) throws IOException {
        List<String> row = row(state);
        String verdict = KSTATUS.get(row.get(3));
        String timeout = verdict.equals("InProgress") ? "2s" : "60s";

        Said helm = helmUpgrade(timeout);
        awaitColumn(row.get(2));
        if (helm.status() == 0 && !verdict.equals("Current")) {
            // Helm lists with resourceVersion=0, so it may have judged the resource as it was before the upgrade.
            helm = helmUpgrade(timeout);
        }
        check(state, verdict, helm);
        check(state, verdict, gitops(manifest, "apply", timeout));

        String script = Files.readString(MANUAL).replaceFirst("(?s).*?resource.customizations[^\n]*(.*?)```.*", "$1");
        Path stored = Files.writeString(chart.resolveSibling("stored.json"), get("-o=json"));
        assertThat(gitops(stored, "health", script).output().strip()).as(state).isEqualTo(verdict + " " + row.get(4));
    }

    /** Waits for a change that Helm cannot know of, because the resource's generation stays. */
    ToolVerdicts awaitColumn(String word) {
        await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            List<String> lines = get("--no-headers=false").lines().toList();
            assertThat(lines.getLast()
                            .substring(lines.getFirst().indexOf("ROLLOUT"))
                            .strip())
                    .as(() -> get("-o=jsonpath={.status}"))
                    .isEqualTo(word);
        });
        return this;
    }

    private Said helmUpgrade(String timeout) {
        return api.run(
                "helm",
                "upgrade",
                "--install",
                name,
                chart.toString(),
                "-n",
                namespace,
                "--force-conflicts",
                "--wait",
                "--timeout=" + timeout);
    }

    private void check(String state, String verdict, Said said) {
        assertThat(said.status() == 0)
                .as(() -> state + ": " + said.output() + get("-o=jsonpath={.status}"))
                .isEqualTo(verdict.equals("Current"));
        if (said.status() != 0) {
            // On a busy machine, the short timeout may end before the tool has read any status.
            assertThat(said.output().contains("Failed"))
                    .as(state + ": " + said.output())
                    .isEqualTo(verdict.equals("Failed"));
            assertThat(said.output()).containsAnyOf(verdict, "deadline exceeded", "timeout waiting");
        }
    }

    private static List<String> row(String state) throws IOException {
        List<String> rows = Files.readAllLines(MANUAL).stream()
                .filter(line -> line.startsWith("|") && line.contains(state))
                .toList();
        assertThat(rows).as(state).hasSize(1);
        return Stream.of(rows.getFirst().split("\\|")).map(String::strip).toList();
    }

    private String get(String option) {
        return api.run("kubectl", "get", kind, name, "-n", namespace, option).output();
    }

    private Said gitops(Path input, String command, String argument) {
        return api.run("/bin/sh", "-c", "\"$@\" <\"$0\"", input.toString(), GITOPS.toString(), command, argument);
    }
}
