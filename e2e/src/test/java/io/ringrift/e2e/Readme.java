package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.e2e.docs.Markdown;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs the commands that open the README, as printed, in a shell at the project's root. */
record Readme(Kubernetes kubernetes) {
    private static final String PRELUDE = """
            cd "$PROJECT"
            helm() { "$HELM" "$@"; }
            kubectl() { "$KUBECTL" "$@"; }
            """;

    /** Leaves out the push before it: the nodes have the images, or RINGRIFT_REGISTRY names where they are. */
    void installOperator() {
        run(from("sh", "helm install"));
    }

    /** Applies the manifest, and waits until the first command of the console session prints what the README shows. */
    void createCluster() {
        run(from("sh", "kubectl apply"));
        follow(session().getFirst());
    }

    /** Follows the rest of the console session. */
    void raiseStage() {
        session().stream().skip(1).forEach(this::follow);
    }

    /** Each step is a line with a command, and the lines of its output. */
    private static List<String> session() {
        return List.of(from("console", "kubectl get rrc").split("\n\\$ ", -1));
    }

    /** A command that is shown with output only reads, so it is repeated until it prints that. */
    private void follow(String step) {
        String command = step.lines().findFirst().orElseThrow();
        String shown = step.substring(command.length());
        if (shown.isBlank()) {
            run(command);
            return;
        }
        await(command)
                .atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(comparable(run(command))).isEqualTo(comparable(shown)));
    }

    /** The leader, the age and the widths of the columns differ from run to run. */
    private static String comparable(String table) {
        return table.strip().replaceAll("\\s+", " ").replaceAll("demo-\\d (\\d+[hms])+", "POD AGE");
    }

    /** The first block in that language with this command, from the command on. */
    private static String from(String language, String command) {
        return Markdown.read(Tools.project("README.md")).blocks(language).stream()
                .filter(block -> block.contains(command))
                .map(block -> block.substring(block.indexOf(command)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the README has no " + language + " block with " + command));
    }

    private String run(String commands) {
        var environment = Map.of(
                "PROJECT", Tools.project("").toString(),
                "HELM", Tools.helm(),
                "KUBECTL", Tools.kubectl(),
                "KUBECONFIG", kubernetes.kubeconfig().toAbsolutePath().toString());
        return Command.run(environment, "", List.of("sh", "-ec", PRELUDE + commands))
                .ok();
    }
}
