package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.client.NewWork;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Follows docs/operate/compatibility.md from the last release to this one and back. One cluster has volumes and runs
 * jobs. The other is an adopted StatefulSet whose state is in emptyDirs. It runs last, because it leaves the old operator.
 */
@Tag("long")
@OnKubernetes
@Order(10)
class UpgradePageIT {
    private static final String NAMESPACE = "upgrade-page";
    private static final int PODS = 3;
    private static final Duration PATIENCE = Duration.ofMinutes(6);

    /** The slow profiles keep a loaded machine from declaring a member dead, which would cost its job. */
    private static final String COMMON_SPEC = """
            stage: 4, membership: {profile: low-bandwidth}, consensus: {profile: throttled},
            rollout: {soak: 0s, verify: 1s, steps: ["100%"]}, agent: {resources: {requests: {cpu: 50m}}}""";

    private static final String JOB = "touch /tmp/$id; while [ -e /tmp/$id ]; do sleep 1; done";

    private final List<String> keys = new ArrayList<>();
    private RingRift jobs;
    private RingRift adopted;

    private record Job(String id, String pod) {}

    @AfterEach
    void remove() {
        if (jobs != null) {
            // The finalizer needs the operator, which is uninstalled after the last test.
            jobs.kubectl("delete", "statefulset/app", "rrc/adopted", "--timeout=60s");
            jobs.close();
        }
    }

    @Test
    void keysAndJobsSurviveTheUpgradeAndTheWayBack(Kubernetes kubernetes, Release release) throws IOException {
        release.replaceWith(Released.last());
        deploy(kubernetes);
        assertHealthy("installed");
        String releasedAgent = jobs.status().path("agentImage").asText();
        assertThat(releasedAgent).endsWith("released-" + Released.last().name());
        List<Object> ownersFields = ownersFields(kubernetes);

        Job first = startJob("first");
        replaceOperator("new-operator", release, Release::upgradeFromReleased);
        replaceAgents("new-agents", Release.image("agent"), first);
        assertThat(ownersFields(kubernetes)).isEqualTo(ownersFields);

        replaceAgents("old-agents", releasedAgent, startJob("second"));
        Job third = startJob("third");
        replaceOperator("old-operator", release, Release::rollBack);
        finish(third);
        ShellWorker.assertEachRanOnce(jobs, "jobs-0", 3, PATIENCE);
        assertThat(ownersFields(kubernetes)).isEqualTo(ownersFields);

        changeStagesUnderBothOperators(release);
    }

    private void changeStagesUnderBothOperators(Release release) {
        Map<String, String> lives = jobs.lives();
        jobs.walkTo(2);
        release.upgradeFromReleased();
        jobs.awaitReconciliation();
        jobs.walkTo(0);
        jobs.walkTo(2);
        release.rollBack();
        jobs.awaitReconciliation();
        jobs.walkTo(4);
        assertHealthy("stages");
        assertThat(jobs.lives()).isEqualTo(lives);
    }

    private void replaceOperator(String step, Release release, Consumer<Release> helm) {
        List<Map<String, String>> lives = List.of(jobs.lives(), adopted.lives());
        long revisions = revisionsOfTheAdopted();
        var secrets = jobs.secrets();
        helm.accept(release);
        await("the end of the former operator")
                .atMost(PATIENCE)
                .until(() -> release.pods().size() == 1);
        jobs.awaitReconciliation();
        adopted.awaitReconciliation();
        assertHealthy(step);
        assertThat(List.of(jobs.lives(), adopted.lives())).as(step).isEqualTo(lives);
        assertThat(revisionsOfTheAdopted()).as(step).isEqualTo(revisions);
        assertThat(jobs.secrets()).as(step).containsAllEntriesOf(secrets);
    }

    private void replaceAgents(String step, String image, Job job) {
        String busy = jobs.lives().get(job.pod());
        jobs.setAgentImage(image);
        await(step + ": the idle pods").atMost(PATIENCE).until(() -> jobs.podsWith(image) >= PODS - 1);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                jobs.condition("PodsUpdated").path("message").asText())
                        .contains(job.pod() + " may finish work item " + job.id()));

        long revisions = revisionsOfTheAdopted();
        adopted.setAgentImage(image);
        awaitRolledOut(adopted);
        assertThat(adopted.podsWith(image)).as(step).isEqualTo(PODS);

        assertThat(jobs.lives()).as(step).containsEntry(job.pod(), busy);
        finish(job);
        assertHealthy(step);
        assertThat(jobs.podsWith(image)).as(step).isEqualTo(PODS);
        assertThat(revisionsOfTheAdopted()).as("%s: one rolling update", step).isEqualTo(revisions + 1);
    }

    /** Both clusters are ready, take a new key, and have the keys of all earlier steps. */
    private void assertHealthy(String step) {
        keys.add(step);
        for (RingRift cluster : List.of(jobs, adopted)) {
            awaitRolledOut(cluster);
            cluster.awaitReadyWith(PODS);
            ask(cluster, worker -> worker.client().keys().put(step, step));
            for (String key : keys) {
                var stored = ask(cluster, worker -> worker.client().keys().get(key));
                assertThat(stored.map(entry -> entry.value().asText()))
                        .as("%s: %s", step, cluster.fullName())
                        .contains(key);
            }
            assertThat(cluster.condition("DataLoss").path("status").asText()).isNotEqualTo("True");
            assertThat(cluster.pods())
                    .flatExtracting(pod -> pod.getStatus().getContainerStatuses())
                    .allSatisfy(
                            container -> assertThat(container.getRestartCount()).isZero());
        }
    }

    /** Like {@code kubectl wait}, it ignores a condition about an earlier generation. */
    private static void awaitRolledOut(RingRift cluster) {
        long generation = cluster.resource().at("/metadata/generation").asLong();
        await(cluster.fullName())
                .atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .until(
                        () -> cluster.condition("RolledOut"),
                        condition -> condition.path("observedGeneration").asLong() == generation
                                && condition.path("status").asText().equals("True"));
    }

    private Job startJob(String id) {
        // The shell worker sends no heartbeats.
        NewWork work =
                NewWork.of("job").id(id).heartbeat(Duration.ofMinutes(30)).maxAttempts(1);
        ask(jobs, worker -> worker.client().work().submit(work));
        List<String> running = await("the start of " + id)
                .atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .until(
                        () -> jobs.lives().keySet().stream()
                                .filter(pod ->
                                        inWorker(pod, "test -e /tmp/" + id).exit() == 0)
                                .toList(),
                        pods -> !pods.isEmpty());
        return new Job(id, running.getFirst());
    }

    private void finish(Job job) {
        inWorker(job.pod(), "rm /tmp/" + job.id()).ok();
    }

    private Command.Result inWorker(String pod, String script) {
        return jobs.kubectl("exec", pod, "-c", "worker", "--", "/bin/sh", "-c", script);
    }

    /** The client of these tests retries nothing, and a busy machine may elect at any time. */
    private static <T> T ask(RingRift cluster, Function<Worker, T> request) {
        return await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(
                        () -> {
                            try (var worker = cluster.worker(cluster.leader())) {
                                return request.apply(worker);
                            }
                        },
                        answer -> true);
    }

    /** Each change of the template raises the highest revision, even a return to an earlier template. */
    private long revisionsOfTheAdopted() {
        return adopted.kubectl(
                        "get", "controllerrevisions", "-l", "app=app", "--no-headers", "-o=custom-columns=R:.revision")
                .ok()
                .lines()
                .mapToLong(line -> Long.parseLong(line.strip()))
                .max()
                .orElseThrow();
    }

    private static List<Object> ownersFields(Kubernetes kubernetes) {
        var set = kubernetes
                .client()
                .apps()
                .statefulSets()
                .inNamespace(NAMESPACE)
                .withName("app")
                .require();
        return List.of(
                set.getMetadata().getAnnotations(),
                set.getSpec().getUpdateStrategy(),
                set.getSpec().getTemplate().getSpec().getContainers());
    }

    private void deploy(Kubernetes kubernetes) {
        jobs = RingRift.of(kubernetes, NAMESPACE, "jobs", """
                {%s, replicas: 3, storage: {size: 1Gi}, work: {finishWithin: 1h},
                 template: {spec: {
                   containers: [{%s, volumeMounts: [{name: tmp, mountPath: /tmp}]}],
                   volumes: [{name: tmp, emptyDir: {}}]}}}
                """.formatted(COMMON_SPEC, ShellWorker.container(JOB)));
        String workload = """
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: app, annotations: {ringrift.io/inject: adopted}}
                spec:
                  replicas: 3
                  serviceName: app
                  selector: {matchLabels: {app: app}}
                  template:
                    metadata: {labels: {app: app}}
                    spec:
                      containers:
                        - {name: main, image: "%s", command: [/bin/sh, -c, "trap 'exit 0' TERM; sleep 3600 & wait"]}
                """.formatted(Release.image("helper"));
        kubernetes.kubectlWith(workload, "apply", "-n", NAMESPACE, "-f", "-").ok();
        awaitRolledOut(jobs);
        adopted = jobs.beside("adopted", "{" + COMMON_SPEC + ", ephemeralState: true, workloadRef: {name: app}}");
    }
}
