package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The plugin's commands in a row, as a script runs them, against the real operator. */
@Tag("long")
@ExtendWith(SharedKubeApi.class)
class PluginDirectivesIT {
    private static final Path PLUGIN = Path.of("../target/kubectl-ringrift").toAbsolutePath();

    private KubeApi api;
    private String namespace;

    @Test
    void eachCommandEndsWhenTheNextOneCanFollow(KubeApi shared) {
        api = shared;
        namespace = api.newNamespace();
        try (var cluster = new TestCluster(api.client(), namespace, "demo")) {
            try (var _ = RunningOperator.in(api, namespace)) {
                cluster.create("{stage: 0, replicas: 3, rollout: {soak: 1h, verify: 1s}}")
                        .run(3)
                        .awaitCondition("RolledOut", "True");
                expect("stage demo 1 --wait", 0, "runs stage 1");
                expect("stage demo 2", 0, "2");
                expect("pause", 0, "demo paused");
                expect("resume", 0, "demo resumed");
                expect("abort", 0, "stays at stage 1");
                expect("promote", 0, "is retrying stage 2");
                expect("stage demo 2 --wait", 0, "runs stage 2");
                expect("drill rollback --yes", 0, "The drill passed");
                expect("drill rollback --yes", 0, "The drill passed");

                cluster.edit("{stage: 1, rollout: {returnWithin: 0s}}");
                expect("stage demo 1 --wait", 0, "runs stage 1");
                cluster.edit("{stage: 2, rollout: {prometheus: {holdWhile: up}}}");
                expect("promote --timeout=5s", 3, "holdWhile has no answer");
                cluster.edit("{rollout: {prometheus: null}}");
                expect("stage demo 2 --wait", 0, "runs stage 2");
            }
            expect("pause --timeout=1s", 4, "The operator did not act");
        }
    }

    private void expect(String command, int status, String words) {
        KubeApi.Said said = api.run(PLUGIN.toString(), (command + " -n " + namespace).split(" "));
        assertThat(said.output()).as(command).contains(words);
        assertThat(said.status()).as(said.output()).isEqualTo(status);
    }
}
