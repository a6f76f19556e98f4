package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.ringrift.operator.observation.RaftProblem;
import io.ringrift.operator.testing.FakeAgent;
import io.ringrift.operator.testing.KubeApi;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backups and the consent to use restored disks, on a real API server and with the chart's permissions. */
@Tag("long")
class RestoredNamespaceIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Test
    void theCronJobFollowsTheSpecAndTheStatusNamesTheConsent() {
        try (KubeApi api = KubeApi.start()) {
            api.installCrd();
            String namespace = api.newNamespace();
            api.grantChartRights(api.newNamespace(), List.of(namespace));
            try (var _ = RunningOperator.withChartRights(api, namespace);
                    var cluster = new TestCluster(api.client(), namespace, "demo")) {
                Resource<CronJob> cronJob = api.client()
                        .resources(CronJob.class)
                        .inNamespace(namespace)
                        .withName("demo-backup");
                cluster.create("{stage: 4, rollout: {verify: 0s},"
                        + " backup: {schedule: '0 3 * * *', claimName: backups, restore: IfEmpty}}");
                cluster.run(3).awaitCondition("Ready", "True");
                await().atMost(PATIENCE).until(() -> cronJob.get() != null);
                assertThat(cluster.nodes.mounted()).containsEntry("RINGRIFT_RAFT_RESTORE_FIRST", "true");

                cluster.edit("{backup: {schedule: '61 3 * * *'}}");
                await().atMost(PATIENCE)
                        .ignoreExceptions()
                        .until(() -> cluster.condition("BackedUp").getReason().equals("JobRefused"));
                cluster.edit("{backup: null}");
                cluster.awaitStatus("no backups", status -> status.backup() == null);
                assertThat(cronJob.get()).isNull();

                FakeAgent restored = cluster.nodes.agent(2);
                restored.overrideStatus(Map.of(
                        "/swim_raft/raft/problem",
                        JsonObject.of("code", RaftProblem.FOREIGN_DISK, "cluster", "old/demo")));
                restored.failRaft("This disk holds the state of another cluster.", false);
                await().atMost(PATIENCE)
                        .until(() ->
                                cluster.condition("Degraded").getMessage().contains("spec.takeOverDisksOf: old/demo"));
            }
        }
    }
}
