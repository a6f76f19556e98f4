package io.ringrift.operator.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import io.fabric8.crdv2.generator.CRDGenerator;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The CRDs that are checked in are those that the types stand for. */
@ParameterizedClass
@MethodSource("resources")
class CrdTest {
    private static final ObjectMapper YAML = new ObjectMapper(new YAMLFactory());

    private final Path checkedIn;
    private final Path inChart;
    private final String generated;
    private final JsonNode crd;

    CrdTest(String name, String chartFile, String generated) throws IOException {
        this.checkedIn = Path.of("..", "crds", name + ".yaml");
        this.inChart = Path.of("..", "helm", "ringrift", "files", chartFile);
        this.generated = generated;
        this.crd = YAML.readTree(generated);
        if (Boolean.getBoolean("ringrift.crd.update")) {
            Files.writeString(checkedIn, generated);
            Files.writeString(inChart, generated);
        }
    }

    static List<Arguments> resources() throws IOException {
        return List.of(generate(RingRiftCluster.class, "crd.yaml"), generate(RingRiftPool.class, "pool-crd.yaml"));
    }

    private static Arguments generate(Class<? extends HasMetadata> type, String chartFile) throws IOException {
        String name = HasMetadata.getFullResourceName(type);
        Path directory = Files.createDirectories(Path.of("target", "generated-crds"));
        new CRDGenerator()
                .customResourceClasses(type)
                .withPostProcessor(new CrdPostProcessor())
                .inOutputDir(directory.toFile())
                .detailedGenerate();
        return Arguments.argumentSet(name, name, chartFile, Files.readString(directory.resolve(name + "-v1.yml")));
    }

    @Test
    void isTheOneCheckedIn() throws IOException {
        assertThat(Files.readString(checkedIn))
                .as("run `make crd` after a change of the types")
                .isEqualTo(generated);
    }

    @Test
    void isTheOneInTheChart() throws IOException {
        assertThat(Files.readString(inChart))
                .as("run `make crd` after a change of the types")
                .isEqualTo(generated);
    }

    @Test
    void fitsIntoTheAnnotationOfAClientSideApply() throws IOException {
        int bytes = new ObjectMapper().writeValueAsBytes(crd).length;
        assertThat(bytes).as("bytes of compact JSON").isLessThan(128 * 1024);
    }

    @Test
    void describesEveryFieldOfOurs() {
        List<String> bare = new ArrayList<>();
        collectUndescribed(schema(), "", bare);
        assertThat(bare).isEmpty();
    }

    @Test
    void boundsEverythingThatARuleSees() {
        JsonNode spec = schema().at("/properties/spec/properties");
        List<String> unbounded = new ArrayList<>();
        spec.properties().forEach(field -> {
            if (!List.of("template", "volumeClaimTemplates").contains(field.getKey())) {
                collectUnbounded(field.getValue(), field.getKey(), unbounded);
            }
        });
        assertThat(unbounded).isEmpty();
    }

    private JsonNode schema() {
        return crd.at("/spec/versions/0/schema/openAPIV3Schema");
    }

    /** Fields of Kubernetes' own types keep the names that everybody knows, and no description: they would fill the CRD. */
    private static void collectUndescribed(JsonNode schema, String path, List<String> bare) {
        schema.path("properties").properties().forEach(field -> {
            String child = path + "/" + field.getKey();
            if (child.equals("/metadata")) {
                return;
            }
            if (field.getValue().path("description").asText().isBlank()) {
                bare.add(child);
            }
            boolean foreign = child.equals("/spec/template")
                    || child.equals("/spec/volumeClaimTemplates")
                    || child.equals("/spec/agent/resources")
                    || child.equals("/spec/agent/securityContext")
                    || child.equals("/spec/security/httpFrom")
                    || child.equals("/status/conditions");
            if (!foreign) {
                JsonNode nested =
                        field.getValue().has("items") ? field.getValue().get("items") : field.getValue();
                collectUndescribed(nested, child, bare);
            }
        });
    }

    private static void collectUnbounded(JsonNode schema, String path, List<String> unbounded) {
        if (path.equals("agent.resources")
                || path.equals("agent.securityContext")
                || path.equals("security.httpFrom[]")) {
            return;
        }
        String type = schema.path("type").asText();
        if (type.equals("string") && !schema.has("maxLength") && !schema.has("enum")) {
            unbounded.add(path);
        }
        if (type.equals("array") && !schema.has("maxItems")) {
            unbounded.add(path);
        }
        if (schema.has("items")) {
            collectUnbounded(schema.get("items"), path + "[]", unbounded);
        }
        schema.path("properties")
                .properties()
                .forEach(field -> collectUnbounded(field.getValue(), path + "." + field.getKey(), unbounded));
    }
}
