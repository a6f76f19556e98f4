package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.LocalPortForward;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Spring Boot sample goes from stage 0 to 4 and back, while requests block its common pool and take its lock. */
@Tag("long")
@OnKubernetes
@Order(4)
class SpringBootIT {
    private static final String NAMESPACE = "spring-boot";
    private static final List<String> PODS = List.of("shop-ring-0", "shop-ring-1", "shop-ring-2");
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration BETWEEN_REQUESTS = Duration.ofMillis(500);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService users = Executors.newCachedThreadPool();
    private final Map<String, LocalPortForward> forwards = new HashMap<>();
    private volatile boolean walking = true;

    @AfterEach
    void disconnect() throws IOException {
        users.shutdownNow();
        http.shutdownNow();
        for (LocalPortForward forward : forwards.values()) {
            forward.close();
        }
    }

    @Test
    void theTaskStartsOnceAndTheHealthRouteAlwaysAnswers(
            @TempDir Path directory, Kubernetes kubernetes, Release release) throws Exception {
        kubernetes.loadImage("shop");
        String sample = Files.readString(Tools.project("samples/spring-boot/shop.yaml"));
        Path file = Files.writeString(directory.resolve("shop.yaml"), sample.replace("stage: 4", "stage: 0"));
        try (RingRift cluster = RingRift.fromFile(kubernetes, NAMESPACE, file, "shop-ring")) {
            cluster.kubectl("wait", "--for=condition=Ready", "rrc/shop-ring", "--timeout=170s")
                    .ok();
            cluster.awaitReadyWith(PODS.size());
            await().atMost(PATIENCE).until(() -> logs(cluster).contains("Reports started"));
            Map<String, String> lives = cluster.lives();
            PODS.forEach(pod -> forwards.put(pod, kubernetes.forward(NAMESPACE, pod, 8080)));
            assertUpdateIsRefused();
            List<Future<Integer>> traffic = startTraffic();

            cluster.walkTo(4);
            for (String pod : PODS) {
                assertThat(send(pod, "GET", "/members", PATIENCE).body()).contains(PODS);
                assertThat(send(pod, "GET", "/peers", PATIENCE).body()).contains(PODS);
                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(
                                        send(pod, "POST", "/stock", PATIENCE).body())
                                .contains("\"count\":"));
            }
            cluster.walkTo(0);
            assertUpdateIsRefused();
            await().atMost(PATIENCE).until(() -> logs(cluster).contains("Reporting in epoch " + cluster.epoch()));

            walking = false;
            for (Future<Integer> answers : traffic) {
                assertThat(answers.get()).isGreaterThan(1);
            }
            assertThat(logs(cluster)).containsOnlyOnce("Reports started").doesNotContain("Reports stopped");
            assertThat(cluster.lives()).isEqualTo(lives);
        }
    }

    private void assertUpdateIsRefused() throws InterruptedException {
        for (String pod : PODS) {
            assertThat(send(pod, "POST", "/stock", PATIENCE).body()).contains("503", "need stage 3 or 4");
        }
    }

    private List<Future<Integer>> startTraffic() {
        List<Future<Integer>> traffic = new ArrayList<>();
        for (String pod : PODS) {
            traffic.add(repeat(pod, "GET", "/health", PROBE_TIMEOUT, List.of(200)));
            traffic.add(repeat(pod, "GET", "/slow", PATIENCE, List.of(200)));
            traffic.add(repeat(pod, "POST", "/stock", Duration.ofSeconds(20), List.of(200, 503)));
        }
        return traffic;
    }

    /** The future has the number of answers, or fails at the first that is late or has another status. */
    private Future<Integer> repeat(String pod, String method, String path, Duration timeout, List<Integer> statuses) {
        return users.submit(() -> {
            int answers = 0;
            while (walking) {
                HttpResponse<String> answer = send(pod, method, path, timeout);
                assertThat(answer.statusCode())
                        .as("%s of %s: %s", path, pod, answer.body())
                        .isIn(statuses);
                answers++;
                Thread.sleep(BETWEEN_REQUESTS);
            }
            return answers;
        });
    }

    private HttpResponse<String> send(String pod, String method, String path, Duration timeout)
            throws InterruptedException {
        URI address = URI.create("http://localhost:" + forwards.get(pod).getLocalPort() + path);
        HttpRequest request = HttpRequest.newBuilder(address)
                .method(method, BodyPublishers.noBody())
                .timeout(timeout)
                .build();
        try {
            return http.send(request, BodyHandlers.ofString());
        } catch (IOException e) {
            throw new AssertionError("no answer from " + path + " of " + pod, e);
        }
    }

    private static String logs(RingRift cluster) {
        return cluster.kubectl("logs", "-l", "app=shop", "-c", "app", "--prefix", "--tail=-1")
                .ok();
    }
}
