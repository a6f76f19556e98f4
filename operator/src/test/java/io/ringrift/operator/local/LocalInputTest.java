package io.ringrift.operator.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What users give to the local mode. The Python client's test_local.py runs the whole program. */
class LocalInputTest {
    private static final String HEAD = "kind: RingRiftCluster\nmetadata: {name: a}\nspec: ";

    @Test
    void theDemoAppliesWithoutWhatNeedsKubernetes() {
        Manifest demo = new ManifestFile(Path.of("../samples/demo.yaml")).read();

        assertThat(demo.ignored()).containsExactly("spec.agent.resources");
        assertThat(demo.resource(1).memberNames()).hasSize(5);
    }

    @Test
    void shortTimesAreOnlyDefaults() {
        var rollout = Manifest.parse(HEAD + "{stage: 0, replicas: 3, rollout: {soak: 1m}}")
                .resource(1)
                .getSpec()
                .rollout();

        assertThat(List.of(rollout.soak(), rollout.verify())).containsExactly("1m", "1s");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {replicas: 3}                                      | spec.stage must be a number
            {stage: 5, replicas: 3}                            | spec.stage
            {stage: 1, replicas: 10}                           | from 1 to 9
            {stage: 1, replicas: many}                         | spec.replicas cannot be read
            {stage: 1, stage: 2}                               | Duplicate field
            {stage: 1, replicas: 3, membership: {profil: x}}   | spec.membership.profil is not a field
            {stage: 1, replicas: 3, rollout: {soak: soon}}     | spec.rollout.soak
            {stage: 1                                          | not valid YAML
            """)
    void aBadSpecIsRefused(String spec, String message) {
        assertThatThrownBy(() -> Manifest.parse(HEAD + spec))
                .isInstanceOf(LocalException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource({"--stage 5,from 0 to 4", "--port -1,--port -1", "--data,needs a value", "--fast,not an option"})
    void aBadOptionIsRefused(String line, String message) {
        assertThatThrownBy(() -> Options.parse(List.of(line.split(" "))))
                .isInstanceOf(LocalException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aSaveIsReportedOnceAfterTheFileHasStoppedChanging(@TempDir Path directory) throws IOException {
        Path path = Files.createFile(directory.resolve("cluster.yaml"));
        var file = new ManifestFile(path);
        Files.setLastModifiedTime(path, FileTime.fromMillis(1_000));

        assertThat(List.of(file.wasSaved(), file.wasSaved(), file.wasSaved())).containsExactly(false, true, false);
    }

    @Test
    void aTakenPortIsRefused() throws IOException {
        Ports ports = Ports.free(0, 3);
        try (var taken = new ServerSocket(ports.raft(2), 1, InetAddress.getByName(Ports.HOST))) {
            assertThatThrownBy(() -> Ports.free(ports.first(), 3))
                    .hasMessageContainingAll("port " + taken.getLocalPort(), "--port");
        }
    }
}
