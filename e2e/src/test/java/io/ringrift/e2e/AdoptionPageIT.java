package io.ringrift.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.ringrift.e2e.docs.Tutorial;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page on adoption works as written, never runs two elections at once, and leaves the application as it was. */
@Tag("long")
@OnKubernetes
@Order(4)
class AdoptionPageIT {
    private static final String SAMPLE = Tools.project("samples/adopt").toString();

    @AfterAll
    static void remove(Kubernetes kubernetes) {
        kubernetes.kubectl("delete", "--ignore-not-found", "rrc/ring", "rrc/web-ring", "deployment/web", "service/web");
        kubernetes.kubectl("delete", "--ignore-not-found", "-k", SAMPLE);
        kubernetes.kubectl("delete", "pvc", "-l", "app=scheduler", "--wait=false");
    }

    @Test
    void worksAsWritten(Kubernetes kubernetes, Release release, @TempDir Path scratch)
            throws IOException, InterruptedException {
        var history = new PodHistory();
        var pods = kubernetes.client().pods().inNamespace("default").withLabel("app", "scheduler");
        try (var _ = pods.inform(history)) {
            Tutorial.follow("docs/start/adopt.md", kubernetes.kubeconfig(), scratch);
        }

        assertThat(history.simultaneousElections)
                .contains(Set.of("own"), Set.of("agent"))
                .noneMatch(elections -> elections.containsAll(Set.of("own", "agent")));
        assertThat(history.created.values())
                .as("the changes of stage replace no pod")
                .filteredOn(pod -> election(pod).equals("agent"))
                .hasSize(3);
        assertThat(pods.list().getItems())
                .hasSize(3)
                .extracting(AdoptionPageIT::revision)
                .as("the pods have their original template")
                .containsOnly(history.firstRevision);
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(names(kubernetes, "all,configmaps,secrets", "ringrift.io/cluster=ring"))
                        .isBlank());
        assertThat(names(kubernetes, "pods", "app=web,ringrift.io/cluster=web-ring"))
                .hasLineCount(3);
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(new RingRift(kubernetes, "default", "web-ring").behind("web"))
                        .containsExactly("web-ring-0", "web-ring-1", "web-ring-2"));
    }

    private static String names(Kubernetes kubernetes, String kinds, String selector) {
        return kubernetes.kubectl("get", kinds, "-l", selector, "-o", "name").ok();
    }

    private static String revision(Pod pod) {
        return pod.getMetadata().getLabels().get("controller-revision-hash");
    }

    private static String election(Pod pod) {
        return pod.getSpec().getContainers().getFirst().getEnv().stream()
                .filter(variable -> variable.getName().equals("ELECTION"))
                .map(EnvVar::getValue)
                .findFirst()
                .orElseThrow();
    }

    /** Records every pod of the sample, and which elections ran side by side. */
    private static final class PodHistory implements ResourceEventHandler<Pod> {
        final Map<String, Pod> created = new ConcurrentHashMap<>();
        final Set<Set<String>> simultaneousElections = ConcurrentHashMap.newKeySet();
        volatile String firstRevision;
        private final Map<String, String> electionByName = new ConcurrentHashMap<>();

        @Override
        public void onAdd(Pod pod) {
            if (created.isEmpty()) {
                firstRevision = revision(pod);
            }
            created.put(pod.getMetadata().getUid(), pod);
            electionByName.put(pod.getMetadata().getName(), election(pod));
            simultaneousElections.add(Set.copyOf(electionByName.values()));
        }

        @Override
        public void onUpdate(Pod before, Pod pod) {
            onAdd(pod);
        }

        @Override
        public void onDelete(Pod pod, boolean finalStateUnknown) {
            electionByName.remove(pod.getMetadata().getName());
        }
    }
}
