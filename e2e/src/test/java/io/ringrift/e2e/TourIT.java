package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Runs the tour of {@code make demo} as on kind, which enforces policies and has no pod on the API server's node. */
@OnKubernetes
@Order(4)
class TourIT {
    private String controlPlane;
    private RingRift demo;

    @BeforeEach
    void emptyTheControlPlanesNode(Kubernetes kubernetes, Release release) {
        kubernetes.assumeFaults();
        controlPlane = kubernetes.clusterName() + "-node-1";
        demo = new RingRift(kubernetes, "default", "demo");
        kubernetes.kubectl("cordon", controlPlane).ok();
        if (release.node().equals(controlPlane)) {
            release.pause();
            release.resume();
        }
    }

    @AfterEach
    void cleanUp(Kubernetes kubernetes) {
        if (demo != null) {
            kubernetes.kubectl("uncordon", controlPlane).ok();
            demo.kubectl("delete", "rrc/demo", "--ignore-not-found", "--cascade=foreground")
                    .ok();
        }
    }

    @Test
    void measuresEverythingAlthoughTheApiServerCannotReachTheAgents(Kubernetes kubernetes) {
        demo.kubectl("apply", "-f", Tools.project("samples/demo.yaml").toString())
                .ok();
        demo.kubectl("annotate", "rrc/demo", "ringrift.io/installed-by=make-demo")
                .ok();
        demo.awaitReadyWith(5);
        String proxy = "/api/v1/namespaces/default/pods/https:demo-0:8770/proxy/status";
        assertThat(demo.kubectl("get", "--request-timeout=2s", "--raw", proxy).err())
                .as("The NetworkPolicy drops the connections of the API server's proxy.")
                .containsPattern("(?i)timeout|deadline");

        var environment = Map.of("KUBECONFIG", kubernetes.kubeconfig().toString());
        String report = Command.run(
                        environment, "", List.of(Tools.project("hack/tour").toString()))
                .ok();

        System.out.println(report);
        assertThat(report)
                .containsSubsequence(
                        "at stage 0, from freezing the leader",
                        "from stage 0 to stage 4",
                        "the leader was interrupted",
                        "at stage 4, from freezing the leader",
                        "from stage 4 to stage 0",
                        "the leader was interrupted",
                        "the same 5 pod uids");
    }
}
