package io.ringrift.operator.workload;

import static io.ringrift.operator.model.Clusters.model;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.backup.DesiredBackupJobs;
import io.ringrift.operator.model.ClusterModel;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The labels and annotations that are meant for tracers, policies and downscalers. */
class OptOutsTest {
    private static final String DATADOG = "admission.datadoghq.com/enabled";
    private static final String OPEN_TELEMETRY = "instrumentation.opentelemetry.io/inject-java";
    private static final String OPT_IN =
            "{labels: {" + DATADOG + ": 'true'}, annotations: {" + OPEN_TELEMETRY + ": 'true'}}";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "replicas: 5 | false | false",
                "template: {spec: {containers: [{name: app, image: app}]}} | | false",
                "workloadRef: {name: theirs} | | false",
                "template: {metadata: " + OPT_IN + "} | true | false",
                "commonMetadata: " + OPT_IN + " | true | true"
            })
    void onlyOurOwnPodsOptOutOfTracersAndTheUserWins(String fields, String members, String backups) {
        assertTracers(PodTemplate.metadata(withBackups(fields)), members);
        assertTracers(DesiredBackupJobs.backupPod(withBackups(fields)).getMetadata(), backups);
    }

    @Test
    void anOlderTemplateOptsOutOnlyWithItsNextRoll() {
        StatefulSet stored = DesiredStatefulSet.of(model("{stage: 0}"));
        assertTracers(PodTemplate.metadata(model("{stage: 0}").with(Optional.of(stored))), "false");

        stored.getSpec().getTemplate().getMetadata().getLabels().remove(DATADOG);
        stored.getSpec().getTemplate().getMetadata().getAnnotations().remove(OPEN_TELEMETRY);

        assertThat(PodTemplate.of(model("{stage: 4}").with(Optional.of(stored))))
                .isEqualTo(stored.getSpec().getTemplate());
        assertTracers(
                PodTemplate.metadata(model("{stage: 0, agent: {image: newer}}").with(Optional.of(stored))), "false");
    }

    @Test
    void backupPodsHaveANameOfTheirOwn() {
        String name = "app.kubernetes.io/name";
        ClusterModel named = withBackups("commonMetadata: {labels: {" + name + ": shop}}");

        assertThat(DesiredBackupJobs.backupPod(withBackups("replicas: 3"))
                        .getMetadata()
                        .getLabels())
                .containsEntry(name, "ringrift-backup");
        assertThat(DesiredBackupJobs.backupPod(named).getMetadata().getLabels()).containsEntry(name, "shop");
    }

    @ParameterizedTest
    @CsvSource({"team: red, true", "downscaler/exclude: 'false', false"})
    void theStatefulSetIsExcludedFromDownscalers(String annotation, String excluded) {
        ClusterModel model = model("{stage: 0, commonMetadata: {annotations: {" + annotation + "}}}");

        assertThat(DesiredStatefulSet.of(model).getMetadata().getAnnotations())
                .containsEntry("downscaler/exclude", excluded);
    }

    private static ClusterModel withBackups(String fields) {
        return model("{stage: 4, backup: {schedule: '0 3 * * *', claimName: backups}, " + fields + "}");
    }

    private static void assertTracers(ObjectMeta pod, String value) {
        assertThat(pod.getLabels().get(DATADOG)).isEqualTo(value);
        assertThat(pod.getAnnotations().get(OPEN_TELEMETRY)).isEqualTo(value);
    }
}
