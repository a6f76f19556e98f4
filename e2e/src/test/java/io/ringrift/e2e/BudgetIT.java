package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A drain may take the operator first, so the budget that it leaves behind has to hold by itself. */
@Tag("long")
@OnKubernetes
@Order(4)
class BudgetIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private static final String SPEC = """
            {stage: 0, replicas: 3, template: {spec: {containers: [{name: w, image: "%s", command: [sleep, "3600"],
             readinessProbe: {exec: {command: [test, "!", -e, /tmp/unready]}, periodSeconds: 1, timeoutSeconds: 10}}]}}}""";

    @Test
    void aPodThatBecomesReadyMeanwhileLetsNoSecondOneGo(Kubernetes kubernetes, Release release) {
        String spec = SPEC.replace("%s", Release.image("helper")).replace("\n", "");
        try (RingRift cluster = RingRift.of(kubernetes, "budget", "budget", spec)) {
            cluster.awaitReadyWith(3);
            cluster.kubectl("exec", "budget-2", "-c", "w", "--", "touch", "/tmp/unready")
                    .ok();
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(budget(cluster)).isEqualTo("1 must stay, 1 may go"));

            release.pause();
            try {
                cluster.kubectl("exec", "budget-2", "-c", "w", "--", "rm", "/tmp/unready")
                        .ok();
                cluster.kubectl("wait", "--for=condition=Ready", "pod/budget-2", "--timeout=90s")
                        .ok();

                await().atMost(PATIENCE).until(() -> cluster.evict("budget-0"));
                assertThat(cluster.evict("budget-1")).isFalse();
            } finally {
                release.resume();
            }
        }
    }

    private static String budget(RingRift cluster) {
        String words = "jsonpath={.status.desiredHealthy} must stay, {.status.disruptionsAllowed} may go";
        return cluster.kubectl("get", "pdb", "budget", "-o", words).out();
    }
}
