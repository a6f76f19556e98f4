package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The sample active-standby.yaml under the chart's default values, when the leader's node loses power. */
@Tag("long")
@OnKubernetes
@Order(4)
class NodeLossIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Requests overlap, so that one to the lost node delays no other. Each answer is logged as "POD UPTIME". */
    private static final String PROBE = """
            request() { pod=$(timeout 1 wget -qO- http://web/hostname) && read now _ </proc/uptime && echo $pod $now; }
            exec >>/dev/shm/answers 2>/dev/null
            while sleep 0.2; do request & done &
            """;

    private static RingRift cluster;
    private static String client;

    @BeforeAll
    static void start(@TempDir Path directory, Kubernetes kubernetes, Release release) throws IOException {
        kubernetes.assumeFaults();
        // The only API server runs on the first node, so that node gets the client and no operator.
        String first = kubernetes
                .kubectl("get", "nodes", "-o", "jsonpath={.items[0].metadata.name}")
                .ok();
        kubernetes.kubectl("cordon", first).ok();
        try {
            release.upgradeToDefaults();
            await().atMost(TIMEOUT).until(() -> release.pods().size() == 2);
        } finally {
            kubernetes.kubectl("uncordon", first).ok();
        }
        assertThat(release.pods()).map(NodeLossIT::node).doesNotHaveDuplicates().doesNotContain(first);

        String sample = Files.readString(Tools.project("samples/active-standby.yaml"))
                .replace("  replicas: 3", "  replicas: 3\n  rollout: {verify: 1s}")
                .replace("busybox:1.36", Release.image("helper"));
        cluster = RingRift.fromFile(
                kubernetes, "node-loss", Files.writeString(directory.resolve("sample.yaml"), sample), "web-ring");
        cluster.awaitReadyWith(3);
        client = name(memberOn(first));
        shell(client, PROBE);
    }

    @AfterAll
    static void end(Release release) {
        release.upgrade();
        await().atMost(TIMEOUT).until(() -> release.pods().size() == 1);
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 5", "true, 20"})
    void theServiceAnswersAgain(boolean withActiveOperator, double seconds, Kubernetes kubernetes, Release release) {
        String holder = release.holder();
        Pod victim = release.pods().stream()
                .filter(operator -> name(operator).equals(holder) == withActiveOperator)
                .map(operator -> memberOn(node(operator)))
                .findFirst()
                .orElseThrow();
        makeLeader(name(victim));

        Faults faults = kubernetes.assumeFaults();
        faults.crashNodeOf(victim);
        try {
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofSeconds(3))
                    .until(() -> !answers().getLast().pod.equals(name(victim)));
            double outage = outageAfter(name(victim));
            System.out.printf("With the active operator: %s. No answer for %.1f s%n", withActiveOperator, outage);
            assertThat(outage).isLessThan(seconds);
            await().atMost(Duration.ofSeconds(2))
                    .untilAsserted(() -> assertThat(cluster.behind("web")).doesNotContain(name(victim)));
        } finally {
            faults.bootNodeOf(victim);
            await().atMost(TIMEOUT).ignoreExceptions().until(() -> isRaftAvailable(name(victim)));
            kubernetes
                    .kubectl("rollout", "status", "-n", Release.NAMESPACE, "deployment/" + Release.OPERATOR)
                    .ok();
            cluster.awaitReadyWith(3);
        }
    }

    private static boolean isRaftAvailable(String pod) {
        return cluster.agent(pod, "/status").at("/swim_raft/raft/available").asBoolean();
    }

    private static void makeLeader(String pod) {
        String transfer = """
                wget -qO- --header 'Authorization: Bearer %s' --header 'Content-Type: application/json' \
                --post-data '{"to": "%s"}' http://127.0.0.1:8770/leader/transfer""".formatted(cluster.credential(), pod);
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    shell(cluster.leader(), transfer);
                    assertThat(answers().reversed().subList(0, 10))
                            .map(Answer::pod)
                            .containsOnly(pod);
                });
    }

    private record Answer(String pod, double seconds) {}

    private static double outageAfter(String pod) {
        List<Answer> answers = answers();
        int last = answers.stream().map(Answer::pod).toList().lastIndexOf(pod);
        return answers.get(last + 1).seconds - answers.get(last).seconds;
    }

    private static List<Answer> answers() {
        return shell(client, "cat /dev/shm/answers")
                .lines()
                .map(line -> line.split(" ", 2))
                .map(fields -> new Answer(fields[0], Double.parseDouble(fields[1])))
                .toList();
    }

    private static String shell(String pod, String script) {
        return cluster.kubectl("exec", pod, "-c", "server", "--", "sh", "-c", script)
                .ok();
    }

    private static Pod memberOn(String node) {
        return cluster.pods().stream()
                .filter(pod -> node(pod).equals(node))
                .findFirst()
                .orElseThrow();
    }

    private static String node(Pod pod) {
        return pod.getSpec().getNodeName();
    }

    private static String name(Pod pod) {
        return pod.getMetadata().getName();
    }
}
