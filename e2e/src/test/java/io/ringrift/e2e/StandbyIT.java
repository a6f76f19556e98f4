package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A workload that is ready only while it leads, and takes its whole grace period to end. */
@Tag("long")
@OnKubernetes
@Order(4)
class StandbyIT {
    private static final Duration PATIENCE = Duration.ofMinutes(4);

    private static final String SPEC = """
            {stage: 0, replicas: 3, awaitReadiness: false, template: {metadata: {labels: {version: VERSION}},
             spec: {terminationGracePeriodSeconds: 20, containers: [{name: w, image: "IMAGE", command: [sleep, "3600"],
             readinessProbe: {periodSeconds: 2, timeoutSeconds: 10, failureThreshold: 1,
              exec: {command: [sh, -c, "wget -qO- http://127.0.0.1:8770/leader | grep -q is_self..true"]}}}]}}}""";

    @Test
    void isRolledAndItsLeaderHandsOverBeforeItsPodEnds(Kubernetes kubernetes, Release release) {
        try (RingRift cluster = RingRift.of(kubernetes, "standby", "standby", spec("first"))) {
            cluster.awaitReadyWith(3);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.behind("standby")).containsExactly(cluster.leader()));

            cluster.apply(spec("second")).ok();
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.pods())
                            .map(pod -> pod.getMetadata().getLabels().get("version"))
                            .containsExactly("second", "second", "second"));
            cluster.awaitReadyWith(3);

            String leader = cluster.leader();
            String uid = cluster.pod(leader).getMetadata().getUid();
            cluster.kubectl("delete", "pod", leader, "--wait=false").ok();
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.behind("standby-leader"))
                            .hasSize(1)
                            .doesNotContain(leader));
            assertThat(cluster.pod(leader))
                    .as("the pod of the former leader, whose workload still runs")
                    .matches(pod -> pod.getMetadata().getUid().equals(uid))
                    .matches(pod -> pod.getStatus()
                                    .getContainerStatuses()
                                    .getFirst()
                                    .getState()
                                    .getRunning()
                            != null);
        }
    }

    private static String spec(String version) {
        return SPEC.replace("IMAGE", Release.image("helper"))
                .replace("VERSION", version)
                .replace("\n", "");
    }
}
