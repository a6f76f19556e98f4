package io.ringrift.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.RingRiftPoolSpec;
import io.ringrift.operator.backup.DesiredBackupJobs;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.model.TemplateDigest;
import io.ringrift.operator.testing.CiTests;
import io.ringrift.operator.workload.DesiredStatefulSet;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Every field of both specs either changes an object, or has a test in CI that shows its action. */
class SpecFieldsTest {
    private static final String OBJECTS = "src/test/resources/wiring/objects.csv";
    private static final String ACTIONS = "src/test/resources/wiring/actions.csv";

    /** Has every optional part, so that a row needs to set only one field. */
    private static final String SPEC = """
            {stage: 0, replicas: 5, storage: {size: 1Gi}, outside: {}, security: {httpFrom: []}, backup: {schedule: '0 3 * * *', claimName: b}}""";

    @Test
    void everyFieldHasARow() throws IOException {
        List<String> fields = Stream.concat(
                        fields("", RingRiftClusterSpec.class), fields("pool.", RingRiftPoolSpec.class))
                // A pool shares the type of spec.work, but its CRD lacks these sections.
                .filter(field -> !field.startsWith("pool.work.output.") && !field.startsWith("pool.work.keep."))
                .toList();

        assertThat(Stream.concat(firstColumn(OBJECTS), firstColumn(ACTIONS)))
                .as("the rows of %s and %s", OBJECTS, ACTIONS)
                .hasSameElementsAs(fields);
    }

    @ParameterizedTest
    @CsvFileSource(files = OBJECTS, delimiter = '|')
    void theFieldChangesAnObject(String field, String value, String otherValue, String kind, String evidence) {
        ClusterModel one = model(field, value);
        ClusterModel other = model(field, otherValue);

        assertThat(objects(kind, one)).contains(evidence);
        assertThat(objects(kind, other)).doesNotContain(evidence);
        if (!podSpec(one).equals(podSpec(other))) {
            assertThat(TemplateDigest.of(one))
                    .as("the digest that starts a roll")
                    .isNotEqualTo(TemplateDigest.of(other));
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(files = ACTIONS, delimiter = '|')
    void theFieldsActionIsTestedInCi(ArgumentsAccessor row) throws ClassNotFoundException {
        CiTests.assertRunsInCi(row.getString(1));
    }

    /** Kubernetes' own types, such as a pod template, count as one field. */
    private static Stream<String> fields(String prefix, Class<?> spec) {
        return Stream.of(spec.getRecordComponents())
                .flatMap(field -> field.getType().isRecord()
                        ? fields(prefix + field.getName() + ".", field.getType())
                        : Stream.of(prefix + field.getName()));
    }

    private static Stream<String> firstColumn(String table) throws IOException {
        return Files.readAllLines(Path.of(table)).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.substring(0, line.indexOf('|')).strip());
    }

    /** A null value leaves the field as it is. */
    private static ClusterModel model(String field, String value) {
        JsonObject spec = new JsonObject(Serialization.asJson(yaml(SPEC)));
        if (value != null) {
            JsonPointer.from("/" + field.replace('.', '/')).writeJson(spec, yaml(value), true);
        }
        return Clusters.model(spec.encode());
    }

    private static PodSpec podSpec(ClusterModel model) {
        return DesiredStatefulSet.of(model).getSpec().getTemplate().getSpec();
    }

    /** The desired objects of that kind, as JSON without quotes. */
    private static String objects(String kind, ClusterModel model) {
        List<HasMetadata> objects =
                new ArrayList<>(DesiredObjectsTest.objects(model, false).wanted());
        objects.add(DesiredBackupJobs.cronJob(model, false));
        return objects.stream()
                .filter(object -> object.getKind().equals(kind))
                .map(object -> Serialization.asJson(object).replace("\"", ""))
                .collect(Collectors.joining());
    }

    private static Object yaml(String value) {
        return Serialization.unmarshal("value: " + value, Map.class).get("value");
    }
}
