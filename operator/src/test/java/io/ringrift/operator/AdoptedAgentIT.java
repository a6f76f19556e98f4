package io.ringrift.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.testing.KubeApi;
import io.ringrift.operator.testing.SharedKubeApi;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The image and the volume of an adopted workload's agent, on a real API server. */
@ExtendWith(SharedKubeApi.class)
class AdoptedAgentIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String SPEC = "{stage: 0, workloadRef: {name: app}}";

    @Test
    void anImageIsPinnedOnceItHasRunAndOutlivesTheStatus(KubeApi api) {
        try (var cluster = withWorkload(api)) {
            try (var _ = RunningOperator.withAgent("typo", api, cluster.namespace)) {
                cluster.create(SPEC).awaitCondition("WorkloadAccepted", "True");
            }
            try (var _ = RunningOperator.withAgent("agent:1", api, cluster.namespace)) {
                await().atMost(PATIENCE).until(() -> image(cluster), "agent:1"::equals);
                cluster.run(1).awaitCondition("Ready", "True");
            }
            cluster.resource().subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE), "{\"status\": null}");
            try (var _ = RunningOperator.withAgent("agent:2", api, cluster.namespace)) {
                assertThat(cluster.awaitCondition("Ready", "True").agentImage()).isEqualTo("agent:1");
                assertThat(image(cluster)).isEqualTo("agent:1");
            }
        }
    }

    @Test
    void aMistypedVolumeChangesNothingAndTheRightOneMakesTheStateDurable(KubeApi api) {
        try (var cluster = withWorkload(api);
                var _ = RunningOperator.in(api, cluster.namespace)) {
            cluster.create(SPEC).awaitCondition("WorkloadAccepted", "True");
            var before = cluster.workload().get().getSpec();

            cluster.edit("{workloadRef: {stateVolume: dta}}");
            cluster.awaitMessage("SpecAccepted", "stateVolume is dta", "set the field to data");
            assertThat(cluster.workload().get().getSpec()).isEqualTo(before);

            cluster.edit("{workloadRef: {stateVolume: data}}");
            cluster.awaitMessage("DataDurable", "Not all agents have started");
            await().atMost(PATIENCE)
                    .until(() -> !cluster.workload().get().getSpec().equals(before));
            cluster.run(1).awaitCondition("DataDurable", "True");
        }
    }

    @Test
    void aStandbyRemovesTheAgentOnlyAfterItHasTakenOver(KubeApi api) {
        try (var cluster = withWorkload(api);
                var operator = RunningOperator.in(api, cluster.namespace)) {
            cluster.create(SPEC).awaitCondition("WorkloadAccepted", "True");
            operator.holdsLease = false;

            cluster.resource().delete();
            await().during(Duration.ofSeconds(2)).until(() -> !image(cluster).isEmpty());

            operator.holdsLease = true;
            await().atMost(PATIENCE).until(() -> image(cluster).isEmpty());
        }
    }

    private static String image(TestCluster cluster) {
        return ClusterModel.agentImageIn(cluster.workload().get()).orElse("");
    }

    private static TestCluster withWorkload(KubeApi api) {
        var cluster = new TestCluster(api.client(), api.newNamespace(), "app");
        api.client().resource("""
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: app, annotations: {ringrift.io/inject: app}}
                spec:
                  serviceName: own
                  selector: {matchLabels: {app: app}}
                  template:
                    metadata: {labels: {app: app}}
                    spec:
                      containers: [{name: main, image: app}]
                      volumes: [{name: data, persistentVolumeClaim: {claimName: shared}}]
                """).inNamespace(cluster.namespace).create();
        return cluster;
    }
}
