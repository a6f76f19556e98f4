package io.ringrift.operator.validation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.AcceptedSpecStatus;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.model.TemplateDigest;
import io.ringrift.operator.workload.DesiredStatefulSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AcceptedSpecTest {
    private static final String TYPO = "replicas: 9, agent: {resources: {limits: {memory: 512m}}}";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            stage: 4                           | 4 | stage: 0                            | stage: 0
            stage: 2                           | 2 | stage: 4                            | stage: 2
            stage: 4                           | 4 | stage: -1                           | stage: 4
            stage: 4                           | 4 | stage: 4, consensus: {mode: hybrid} | stage: 4, consensus: {mode: hybrid}
            stage: 4                           | 1 | stage: 4, consensus: {mode: hybrid} | stage: 4
            stage: 2                           | 2 | stage: 2, membership: {mode: hybrid}, consensus: {mode: raft} | stage: 2, membership: {mode: hybrid}
            stage: 0, consensus: {mode: raft}  | 0 | stage: 0                            | stage: 0
            stage: 4, consensus: {mode: bully} | 4 | stage: 4                            | stage: 4, consensus: {mode: bully}
            """)
    void onlyWhatLowersIsTakenFromARefusedEdit(String before, int running, String edit, String inForce) {
        AcceptedSpec accepted = after(recorded(Clusters.cluster("{" + before + "}")), running, edit);

        assertThat(accepted.problems()).isNotEmpty();
        assertThat(accepted.spec())
                .contains(Clusters.cluster("{" + inForce + "}").getSpec());
    }

    @Test
    void theRecordOfEverySampleGivesTheSameStatefulSet() throws IOException {
        List<Path> samples;
        try (Stream<Path> files = Files.list(Clusters.SAMPLES)) {
            samples = files.filter(file -> file.toString().endsWith(".yaml")).toList();
        }
        assertThat(samples).isNotEmpty();
        for (Path sample : samples) {
            if (Files.readString(sample).split("\n---", -1)[0].contains("\nkind: RingRiftCluster")) {
                RingRiftCluster cluster = Clusters.sample(sample);
                RingRiftClusterSpec read =
                        SpecCodec.decode(recorded(cluster).secretData()).orElseThrow();

                assertThat(TemplateDigest.ofWish(read)).isEqualTo(TemplateDigest.ofWish(cluster.getSpec()));
                assertThat(DesiredStatefulSet.of(ClusterModel.of(cluster.withSpec(read), Clusters.IMAGE)))
                        .isEqualTo(DesiredStatefulSet.of(ClusterModel.of(cluster, Clusters.IMAGE)));
            }
        }
    }

    @Test
    void aSpecThatIsTooLargeIsNotRecordedAndADamagedRecordIsIgnored() {
        var noise = new byte[200_000];
        new Random(1).nextBytes(noise);
        String template = "{template: {metadata: {annotations: {a: '"
                + Base64.getEncoder().encodeToString(noise) + "'}}}}";

        assertThat(recorded(Clusters.cluster(template))).isEqualTo(new AcceptedSpecStatus(0, null));
        assertThat(after(new AcceptedSpecStatus(4, "damaged"), 4, "stage: 0").estimated())
                .isTrue();
    }

    private static AcceptedSpecStatus recorded(RingRiftCluster cluster) {
        return AcceptedSpec.of(cluster).status();
    }

    private static AcceptedSpec after(AcceptedSpecStatus recorded, int running, String edit) {
        RingRiftCluster cluster = Clusters.cluster("{" + edit + ", " + TYPO + "}");
        cluster.setStatus(RingRiftClusterStatus.UNKNOWN.withStage(running).withAcceptedSpec(recorded));
        return AcceptedSpec.of(cluster);
    }
}
