package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringrift.client.NewWork;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code kubectl ringrift} says of a cluster, and does to it. */
@Tag("long")
@OnKubernetes
@Order(4)
class KubectlPluginIT {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String NAMESPACE = "plugin";
    private static final int FORBIDDEN = 5;
    private static final int NOT_FOUND = 6;

    private static Kubernetes kubernetes;
    private static RingRift ring;

    /** Raft decides from the start, by its mode: nobody has to wait for three stages. */
    @BeforeAll
    static void apply(Kubernetes given, Release release) {
        kubernetes = given;
        assumeTrue(
                Files.exists(Tools.project("target/kubectl-ringrift")),
                "make build leaves it out where there is no Go");
        ring = RingRift.of(given, NAMESPACE, "ring", """
                {stage: 0, replicas: 3, ephemeralState: true, consensus: {mode: raft}, agent: {resources: {requests: {cpu: 10m}}},
                 rollout: {soak: 0s, verify: 1s, steps: ["100%%"]},
                 template: {spec: {containers: [{name: worker, image: "%s", command: [sleep, "3600"], env: [{name: GREETING, value: of-the-users-own}]}]}}}
                """.formatted(Release.image("helper")));
        ring.awaitReadyWith(3);
    }

    @AfterAll
    static void remove() {
        if (ring != null) {
            ring.close();
        }
    }

    @Test
    @Order(1)
    void showsTheOnlyClusterOfTheNamespace() throws IOException {
        assertThat(plugin("status").ok())
                .contains("ring in namespace plugin: stage 0, Stable", "members: 3 of 3 alive", "ring-2  ready");

        JsonNode status = JSON.readTree(plugin("status", "ring", "-o", "json").ok());
        assertThat(status.path("leader").asText()).isEqualTo(ring.leader());
        assertThat(status.path("members")).hasSize(3);
    }

    @Test
    @Order(2)
    void saysWhatThereIsInsteadOfWhatThereIsNot() {
        var mistyped = plugin("status", "rnig");
        assertThat(mistyped.exit()).isEqualTo(NOT_FOUND);
        assertThat(mistyped.err()).contains("Available: ring.");

        var elsewhere = kubernetes.plugin("status", "ring", "-n", "kube-public");
        assertThat(elsewhere.exit()).isEqualTo(NOT_FOUND);
        assertThat(elsewhere.err()).contains("-n plugin ring");

        var member = plugin("why", "ring-7");
        assertThat(member.exit()).isEqualTo(NOT_FOUND);
        assertThat(member.err()).contains("Members are: ring-0, ring-1, ring-2.");
    }

    /** The command that the message ends with gives the right, and no more than that. */
    @Test
    @Order(3)
    void namesTheRoleThatGivesAMissingRight() {
        var refused = plugin("status", "ring", "--as=jane");
        assertThat(refused.exit()).isEqualTo(FORBIDDEN);
        assertThat(refused.err()).contains("jane cannot get ringriftclusters.ringrift.io in namespace plugin");

        String advice = refused.err().strip().replaceFirst(".*an administrator can run: kubectl ", "");
        kubernetes.kubectl(advice.split(" ")).ok();
        plugin("status", "ring", "--as=jane").ok();

        var change = plugin("stage", "ring", "1", "--as=jane");
        assertThat(change.exit()).isEqualTo(FORBIDDEN);
        assertThat(change.err()).contains("cannot patch", "ClusterRole edit");
    }

    @Test
    @Order(4)
    void explainsAMember() {
        assertThat(plugin("why", "ring-1").ok()).contains("ring-1 has been ALIVE for ", "according to 2 of 2 agents");
    }

    @Test
    @Order(5)
    void walksToAStageOnceNothingIsInTheWay() {
        assertThat(plugin("stage", "ring", "1", "--dry-run").ok())
                .contains("no blockers found for stage 1", "Every voter reaches every other one");
        assertThat(ring.column("STAGE")).isEqualTo("0");

        assertThat(plugin("stage", "ring", "1", "--wait", "--timeout=60s").ok())
                .endsWith(
                        "ring runs stage 1. But the modes in its spec override it: membership is hybrid, consensus is raft.\n");
        assertThat(ring.column("STAGE")).isEqualTo("1");
    }

    @Test
    @Order(6)
    void handsOverAndBringsBackWhatWasThere(@TempDir Path directory) throws Exception {
        String next = ring.leader().equals("ring-0") ? "ring-1" : "ring-0";
        // Voters that get little of a processor may be about to elect another leader.
        await().atMost(Duration.ofMinutes(1))
                .until(() -> plugin("transfer", "ring", "--to", next).out(), (next + " leads ring.\n")::equals);

        Path backup = directory.resolve("backup.gz");
        try (var worker = ring.worker("ring-2")) {
            var work = worker.client().work();
            work.submit(NewWork.of("kept"));
            plugin("backup", "ring", "-f", backup.toString()).ok();
            work.submit(NewWork.of("forgotten"));
            assertThat(plugin("restore", "ring", "-f", backup.toString()).err()).contains("--yes");
            assertThat(work.stats()).containsEntry("total", 2L);

            plugin("restore", "ring", "-f", backup.toString(), "--yes").ok();
            assertThat(work.stats()).containsEntry("total", 1L);
        }
    }

    @Test
    @Order(7)
    void cordonsAMemberAndShowsItsWork() {
        try (var worker = ring.worker("ring-2")) {
            var work = worker.client().work();
            work.submit(
                    List.of(NewWork.of("long").id("first"), NewWork.of("long").id("second")));
            work.claim(List.of("long"), 1, Duration.ZERO);

            assertThat(plugin("cordon", "ring-2", "--reason", "bad GPU").ok()).contains("is cordoned, and holds first");
            assertThat(work.claim(List.of("long"), 1, Duration.ZERO)).isEmpty();
            assertThat(plugin("status", "ring").out()).contains("cordoned by kubectl (bad GPU); holds first");

            plugin("uncordon", "ring-2").ok();
            assertThat(work.claim(List.of("long"), 1, Duration.ZERO)).hasSize(1);
        }
    }

    @Test
    @Order(8)
    void packsEverythingButSecrets(@TempDir Path directory) throws IOException {
        Path report = directory.resolve("report.tar.gz");
        plugin("report", "ring", "-f", report.toString()).ok();

        String content;
        try (var unpacked = new GZIPInputStream(new ByteArrayInputStream(Files.readAllBytes(report)))) {
            content = new String(unpacked.readAllBytes(), StandardCharsets.ISO_8859_1);
        }
        assertThat(content)
                .contains(
                        "/agents/ring-0/status.json",
                        "/configmaps.yaml",
                        "/logs/ring-2.log",
                        "/logs/ringrift-operator-",
                        "[Agent] ",
                        "RINGRIFT_MEMBERSHIP_MODE")
                .doesNotContain("/missing/", "of-the-users-own");
        assertThat(secrets())
                .hasSizeGreaterThan(5)
                .allSatisfy(secret -> assertThat(content.contains(secret))
                        .as("a secret is in the report")
                        .isFalse());
    }

    @Test
    @Order(9)
    void saysWhatALowerStageStopsAndWhichModesRun() {
        patch("{\"stage\": 4, \"consensus\": {\"mode\": null}}");
        plugin("stage", "ring", "4", "--wait", "--timeout=5m").ok();
        try (var worker = ring.worker("ring-1")) {
            var work = worker.client().work();
            work.submit(List.of(NewWork.of("stopped"), NewWork.of("stopped")));
            work.claim(List.of("stopped"), 1, Duration.ZERO);
        }

        assertThat(plugin("stage", "ring", "0", "--dry-run").ok())
                .containsPattern("Running items: \\d+ \\(ring-1")
                .containsPattern("Waiting items: [1-9]")
                .contains("narrower remedy");
        assertThat(plugin("drill", "rollback", "ring", "--to=2", "--dry-run").out())
                .contains("Keys and locks: ");

        patch("{\"consensus\": {\"mode\": \"bully\"}}");
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(plugin("status", "ring").out()).containsPattern("● 4 +SWIM +Bully"));
    }

    private static void patch(String spec) {
        kubernetes
                .kubectl("patch", "rrc", "ring", "-n", NAMESPACE, "--type=merge", "-p", "{\"spec\": " + spec + "}")
                .ok();
    }

    /** Every value of every Secret but certificates, which are public: as it stands there and as it is used. */
    private static List<String> secrets() {
        return kubernetes.client().secrets().inNamespace(NAMESPACE).list().getItems().stream()
                .flatMap(secret -> secret.getData().entrySet().stream())
                .filter(entry -> !entry.getKey().endsWith(".crt"))
                .map(entry -> entry.getValue())
                .flatMap(encoded -> Stream.of(
                        encoded, new String(Base64.getDecoder().decode(encoded), StandardCharsets.ISO_8859_1).strip()))
                .toList();
    }

    private static Command.Result plugin(String... arguments) {
        return kubernetes.plugin(
                Stream.concat(Stream.of("-n", NAMESPACE), Stream.of(arguments)).toArray(String[]::new));
    }
}
