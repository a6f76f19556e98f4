package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.KubeApi.Said;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The chart and the samples as people and GitOps tools apply them, on the oldest API server and this run's. */
@ParameterizedClass
@MethodSource("versions")
class ChartIT {
    private static final String CHART =
            Path.of("../helm/ringrift").toAbsolutePath().normalize().toString();
    private static final String SAMPLES =
            Path.of("../samples").toAbsolutePath().normalize().toString();

    private KubeApi api;

    @Parameter
    String version;

    @TempDir
    private Path directory;

    static Stream<String> versions() {
        return Stream.of("oldest", KubeApi.chosenVersion()).distinct();
    }

    @BeforeEach
    void start() {
        api = KubeApi.start(version);
    }

    @AfterEach
    void stop() {
        api.close();
    }

    @Test
    void theReleasesInstallFileAndEverySampleAreAcceptedWithoutAWarning() throws Exception {
        Process release = new ProcessBuilder("../hack/release", "chart")
                .redirectErrorStream(true)
                .start();
        String output = new String(release.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(release.waitFor()).as(output).isZero();

        applyStrictly("../dist/install.yaml");
        api.awaitServed();
        applyStrictly(SAMPLES);
    }

    private void applyStrictly(String path) {
        Said said =
                api.run("kubectl", "apply", "--server-side", "--validate=strict", "--warnings-as-errors", "-f", path);
        assertThat(said.status()).as(said.output()).isZero();
    }

    @Tag("long")
    @Test
    void nothingDiffersAfterItWasAppliedAndANamespaceThatIsGoneIsPassedOver() throws Exception {
        String home = api.newNamespace();
        String team = api.newNamespace();
        String namespace = "--namespace=" + home;
        String values =
                "--set=networkPolicy.enabled=true,podDisruptionBudget.enabled=true,metrics.dashboard.enabled=true,"
                        + "watch.namespaces={" + team;

        assertThat(helm("install", namespace, values + ",gone}")).contains("Of these gone does not exist now");
        assertThat(helm("upgrade", namespace, "--reuse-values")).contains("REVISION: 2");
        helm("upgrade", namespace, values + "}");

        String printed = helm("template", namespace, values + "}");
        Path objects = Files.writeString(directory.resolve("objects.yaml"), printed);
        assertThat(api.run("kubectl", "diff", "-f", objects.toString())).isEqualTo(new Said(0, ""));
        JsonNode stored = new ObjectMapper()
                .readTree(api.run("kubectl", "get", "-o=json", "-f", objects.toString())
                        .output())
                .get("items");
        String[] documents = printed.substring("---\n".length()).split("\n---\n", -1);
        assertThat(stored).hasSameSizeAs(documents);
        for (int i = 0; i < documents.length; i++) {
            assertThat(dropped("", Serialization.unmarshal(documents[i], JsonNode.class), stored.get(i)))
                    .isEmpty();
        }

        api.awaitServed();
        assertThat(api.run("kubectl", "apply", "-n", team, "-f", SAMPLES).status())
                .isZero();
        assertThat(api.run("kubectl", "diff", "-n", team, "-f", SAMPLES)).isEqualTo(new Said(0, ""));
        assertThat(api.run("kubectl", "apply", "-n", team, "-f", SAMPLES)
                        .output()
                        .lines())
                .isNotEmpty()
                .allMatch(line -> line.endsWith(" unchanged"));
    }

    /** Unlike kubectl, Argo CD compares without asking the API server: a 0 or a false that is not stored is a difference for ever. */
    private static Stream<String> dropped(String path, JsonNode wanted, JsonNode stored) {
        if (wanted.isObject()) {
            return wanted.properties().stream()
                    .flatMap(field ->
                            dropped(path + "/" + field.getKey(), field.getValue(), stored.path(field.getKey())));
        }
        if (wanted.isArray()) {
            return IntStream.range(0, wanted.size())
                    .boxed()
                    .flatMap(i -> dropped(path + "/" + i, wanted.get(i), stored.path(i)));
        }
        return stored.isMissingNode() ? Stream.of(path + ": " + wanted) : Stream.empty();
    }

    private String helm(String verb, String... options) {
        String[] arguments = new String[options.length + 3];
        arguments[0] = verb;
        arguments[1] = "ringrift";
        arguments[2] = CHART;
        System.arraycopy(options, 0, arguments, 3, options.length);
        Said said = api.run("helm", arguments);
        assertThat(said.status()).as(said.output()).isZero();
        return said.output();
    }
}
