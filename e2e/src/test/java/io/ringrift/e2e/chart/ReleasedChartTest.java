package io.ringrift.e2e.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringrift.e2e.Command;
import io.ringrift.e2e.Released;
import io.ringrift.e2e.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** {@code helm upgrade} from the last release's chart with all of its values, and {@code helm rollback}: neither may meet what an API server refuses to change. */
class ReleasedChartTest {
    /** What no object may change while it lives, by kind. */
    private static final Map<String, List<String>> IMMUTABLE = Map.of(
            "Deployment", List.of("/spec/selector"),
            "ClusterRoleBinding", List.of("/roleRef"),
            "RoleBinding", List.of("/roleRef"),
            "Service", List.of("/spec/clusterIP"),
            "CustomResourceDefinition", List.of("/spec/group", "/spec/names", "/spec/scope"));

    @Test
    void itsValuesAreTakenAndItsObjectsCanBecomeTheNewOnes() throws IOException {
        Path released = Released.last().make("sources").resolve("helm/ringrift");
        for (String more : List.of("", "replicas: 2\n", "watch: {namespaces: [team]}\n")) {
            Path file = Files.writeString(Files.createTempFile("values", ".yaml"), more);
            try {
                Map<String, JsonNode> before = objects(render(released, released.resolve("values.yaml"), file));
                Map<String, JsonNode> after = objects(render(Renderer.CHART, released.resolve("values.yaml"), file));
                assertThat(after.keySet()).as("with %s", more).containsAll(before.keySet());
                before.forEach((name, object) -> IMMUTABLE
                        .getOrDefault(object.path("kind").asText(), List.of())
                        .forEach(part -> assertThat(after.get(name).at(part))
                                .as("%s of %s", part, name)
                                .isEqualTo(object.at(part))));
            } finally {
                Files.delete(file);
            }
        }
    }

    private static Map<String, JsonNode> objects(Rendered rendered) {
        return rendered.objects().stream()
                .filter(object -> !object.at("/metadata/annotations").has("helm.sh/hook"))
                .collect(Collectors.toMap(
                        object -> object.path("kind").asText() + " "
                                + object.at("/metadata/namespace").asText() + "/"
                                + object.at("/metadata/name").asText(),
                        object -> object));
    }

    private static Rendered render(Path chart, Path values, Path more) {
        return Rendered.read(Command.run(
                        Tools.helm(),
                        "template",
                        Renderer.RELEASE,
                        chart.toString(),
                        "--namespace",
                        Renderer.NAMESPACE,
                        "--kube-version",
                        Renderer.KUBERNETES,
                        "--values",
                        values.toString(),
                        "--values",
                        more.toString())
                .ok());
    }
}
