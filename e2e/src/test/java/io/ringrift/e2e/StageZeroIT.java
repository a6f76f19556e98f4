package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the README promises: install by Helm, apply its manifest, lose the leader, take the tour, raise the stage. */
@OnKubernetes
@Order(-1)
class StageZeroIT {

    private static final Duration FAILOVER = Duration.ofSeconds(60);

    private static String controlPlane;
    private static RingRift demo;

    @BeforeAll
    static void applyTheReadmesManifest(Kubernetes kubernetes, Release release) {
        controlPlane = kubernetes.clusterName() + "-node-1";
        if (kubernetes.faults().isPresent()) {
            // As on kind, no pod runs on the API server's node.
            kubernetes.kubectl("cordon", controlPlane).ok();
            if (release.node().equals(controlPlane)) {
                release.pause();
                release.resume();
            }
        }
        demo = new RingRift(kubernetes, "default", "demo");
        new Readme(kubernetes).createCluster();
        demo.awaitReady();
    }

    @AfterAll
    static void remove(Kubernetes kubernetes) {
        if (kubernetes.faults().isPresent()) {
            kubernetes.kubectl("uncordon", controlPlane).ok();
        }
        kubernetes
                .kubectl("delete", "-n", "default", "rrc/demo", "--ignore-not-found")
                .ok();
    }

    @Test
    @Order(1)
    void showsTheClusterInOneLine() {
        demo.awaitReadyWith(5);
        var lines = demo.kubectl("get", "rrc").ok().strip().split("\n");

        assertThat(lines).hasSize(2);
        assertThat(lines[0].split(" +"))
                .containsExactly(
                        "NAME", "STAGE", "MEMBERSHIP", "CONSENSUS", "READY", "ALIVE", "LEADER", "AGE", "ROLLOUT");
        assertThat(lines[1]).matches("demo +0 +http +bully +5/5 +5/5 +demo-[0-4] +\\d+\\w+ +Complete *");
        assertThat(demo.kubectl("get", "rrc", "-o", "wide").ok())
                .contains("EPOCH", "TERM", "VOTERS", "PHASE", "Stable");
        assertThat(demo.kubectl("wait", "--for=jsonpath={.status.stage}=0", "rrc/demo", "--timeout=5s")
                        .ok())
                .contains("condition met");
        assertThat(demo.kubectl("get", "all").ok()).contains("ringriftcluster.ringrift.io/demo");
    }

    @Test
    @Order(1)
    void statusMarksTheMembersThatAreNotPeers(Kubernetes kubernetes) {
        demo.awaitReadyWith(5);
        Callable<String> status =
                () -> kubernetes.plugin("status", "demo", "-n", "default").out();
        await().atMost(FAILOVER).until(status, shown -> shown.contains("5 of 5 alive") && !shown.contains("peer"));

        try (var program = demo.worker("demo-1");
                var lists = program.client().peers()) {
            // A pod is a peer only while somebody reads the stream.
            Thread.ofVirtual().start(() -> lists.forEach(System.out::println));
            String shown = await().atMost(FAILOVER).until(status, text -> text.contains("4 not among the peers"));
            assertThat(shown).containsPattern("demo-2 .*not a peer").doesNotContainPattern("demo-1 .*not a peer");
        }
    }

    @Test
    @Order(2)
    void makesWhatWasPromisedAllUnderTheClustersLabel() {
        assertThat(demo.objects())
                .contains(
                        "configmap/demo-runtime",
                        "pod/demo-0",
                        "pod/demo-4",
                        "poddisruptionbudget.policy/demo",
                        "secret/demo-credential",
                        "secret/demo-token-ring",
                        "secret/demo-gossip",
                        "secret/demo-tls",
                        "service/demo",
                        "service/demo-leader",
                        "service/demo-peers",
                        "statefulset.apps/demo");
    }

    @Test
    @Order(3)
    void answersOnThePodsLoopbackAddressAsTheGuideShows() {
        // Members that start at the same moment meet only at their next poll.
        var status = await().atMost(FAILOVER)
                .until(
                        () -> demo.agent("demo-2", "/status"),
                        shown -> shown.path("peers").size() == 4);
        var block = status.path("swim_raft");

        assertThat(block.path("membership_mode").asText()).isEqualTo("http");
        assertThat(block.path("consensus_mode").asText()).isEqualTo("bully");
        assertThat(block.at("/swim/enabled").asBoolean(true)).isFalse();
        assertThat(block.at("/swim/available").asBoolean(true)).isFalse();
        assertThat(List.of(
                        block.at("/swim/members").asInt(-1),
                        block.at("/swim/alive").asInt(-1),
                        block.at("/swim/suspected").asInt(-1),
                        block.at("/swim/failed").asInt(-1)))
                .containsOnly(0);
        assertThat(block.at("/raft/enabled").asBoolean(true)).isFalse();
        assertThat(block.at("/raft/available").asBoolean(true)).isFalse();
        assertThat(block.at("/hybrid_status/swim_fallback_active").asBoolean(true))
                .isFalse();
        assertThat(block.at("/hybrid_status/raft_fallback_active").asBoolean()).isTrue();

        assertThat(status.path("node_id").asText()).isEqualTo("demo-2");
        assertThat(status.path("cluster").asText()).isEqualTo("default/demo");
        assertThat(status.at("/leader/id").asText()).isEqualTo(demo.leader());
        assertThat(status.at("/leader/epoch").asLong()).isEqualTo(demo.epoch());
        assertThat(status.at("/config/refused").isNull()).isTrue();
    }

    @Test
    @Order(4)
    void whatTheOperatorShowsOfAllClustersIsForWhoeverMayForwardAPort(Kubernetes kubernetes, Release release) {
        assertThat(release.operator("/status").path("clusters"))
                .anySatisfy(
                        cluster -> assertThat(cluster.path("alive").asText()).isEqualTo("5/5"));

        String throughTheNetwork =
                "/api/v1/namespaces/" + Release.NAMESPACE + "/services/" + Release.OPERATOR + ":8080/proxy/status";
        assertThat(kubernetes.kubectl("get", "--raw", throughTheNetwork).err()).contains("Forbidden");
    }

    @Test
    @Order(5)
    void anotherMemberLeadsWhenTheLeadersPodIsDeleted() {
        String before = demo.column("LEADER");
        long epoch = demo.epoch();
        awaitLeaderServiceBehind(before);

        demo.kubectl("delete", "pod", before, "--wait=false").ok();

        String after = await().atMost(FAILOVER)
                .until(() -> demo.column("LEADER"), leader -> leader.startsWith("demo-") && !leader.equals(before));
        assertThat(demo.epoch()).isGreaterThan(epoch);
        awaitLeaderServiceBehind(after);
        demo.awaitReadyWith(5);
        assertThat(demo.leader())
                .as("who leads is not deposed by the one that came back")
                .isEqualTo(after);
        await().atMost(FAILOVER)
                .untilAsserted(
                        () -> assertThat(demo.kubectl("get", "events").ok()).contains("LeaderElected"));
    }

    @Test
    @Order(6)
    void passesTheChartsOwnTest(Release release) {
        assertThat(release.test()).contains("Phase:").contains("Succeeded");
    }

    @Test
    @Order(7)
    @Tag("long")
    void theTourMeasuresEverythingAlthoughTheApiServerCannotReachTheAgents(Kubernetes kubernetes) {
        kubernetes.assumeFaults();
        // The tour is made for the short timeouts of samples/demo.yaml.
        demo.patch("{membership: {http: {pollInterval: 3s, suspectAfter: 9s, failedAfter: 15s}}}");
        demo.kubectl("annotate", "rrc/demo", "ringrift.io/installed-by=make-demo")
                .ok();
        demo.awaitReadyWith(5);
        assertThat(demo.objects()).noneMatch(object -> object.startsWith("networkpolicy"));
        demo.kubectl(
                        "patch",
                        "rrc/demo",
                        "--type=merge",
                        "-p",
                        "{\"spec\":{\"security\":{\"openWorkloadPorts\":false}}}")
                .ok();
        String proxy = "/api/v1/namespaces/default/pods/https:demo-0:8770/proxy/status";
        await().atMost(FAILOVER)
                .untilAsserted(() -> assertThat(demo.kubectl("get", "--request-timeout=2s", "--raw", proxy)
                                .err())
                        .as("The NetworkPolicy drops the connections of the API server's proxy.")
                        .containsPattern("(?i)timeout|deadline"));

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

    @Test
    @Order(8)
    void theReadmesEditRaisesTheStageAndRestartsNoPod(Kubernetes kubernetes) {
        var readme = new Readme(kubernetes);
        // The tour has removed the manifest's rollout.verify.
        readme.createCluster();
        Map<String, String> lives = demo.lives();

        readme.raiseStage();

        assertThat(demo.column("STAGE")).isEqualTo("4");
        assertThat(demo.lives()).isEqualTo(lives);
    }

    private static void awaitLeaderServiceBehind(String pod) {
        await().atMost(FAILOVER)
                .untilAsserted(() -> assertThat(demo.behind("demo-leader")).containsExactly(pod));
    }
}
