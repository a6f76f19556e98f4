package io.ringrift.operator.events;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.ringrift.operator.kube.AnswerCache;
import io.ringrift.operator.kube.Redaction;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.LostNode;
import io.ringrift.operator.model.QuotaAdvice;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.PodObservation;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Why pods are not made, wait for something or do not end. The first two are told in Events alone, by the StatefulSet's controller (a quota, an
 * admission policy) and by kubelets (a volume). Asks only where pods are missing or do not start, and every few seconds. May be called
 * from any thread.
 */
public final class PodFailures {
    /** Controllers try again with growing pauses, and say so each time. */
    private static final Duration FRESH = Duration.ofMinutes(20);

    /** An ordinary start is over by then. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /** Nodes' clocks differ, and a kubelet has other things to do. */
    private static final Duration OVERDUE = Duration.ofSeconds(30);

    /** What keeps one pod usually keeps them all. */
    private static final int MOST_PODS = 3;

    private static final int LONGEST_WORDS = 400;

    /** In the scheduler's words. */
    private static final List<String> UNBOUND = List.of("unbound immediate PersistentVolumeClaims", "binding volumes");

    private static final Set<String> OF_CLAIMS = Set.of("ProvisioningFailed", "FailedBinding");

    /** Said of every claim that a provisioner is asked for, whether or not that one is installed. */
    private static final Set<String> OF_PROVISIONERS = Set.of("ExternalProvisioning");

    /** A cloud has made a volume by then. */
    private static final Duration PROVISIONING = Duration.ofSeconds(30);

    private static final Set<String> OF_PODS = Set.of("FailedMount", Attachments.FAILED, "FailedCreatePodSandBox");

    private final KubernetesClient client;
    private final InstantSource clock;
    private final AnswerCache<String> answerCache;
    private final PodLookup pods;

    /** @param client with the rights to list Events and to get pods; without them nothing is known */
    public PodFailures(KubernetesClient client, InstantSource clock) {
        this.client = client;
        this.clock = clock;
        this.answerCache = new AnswerCache<>(clock);
        this.pods = new PodLookup(client);
    }

    /**
     * The same observation, which also knows why pods are missing or wait.
     *
     * @param name of the StatefulSet
     * @param workload the same as it was read last; empty: there is none, and so no reason why it lacks pods
     */
    public ClusterObservation explain(
            String namespace, String name, Optional<StatefulSet> workload, ClusterObservation seen) {
        List<String> without = seen.members().stream()
                .filter(member -> !seen.pods().containsKey(member))
                .toList();
        Map<String, String> missing = new HashMap<>();
        if (!without.isEmpty()) {
            events(namespace, "StatefulSet", name, Set.of("FailedCreate"))
                    .map(words -> "has no pod: " + QuotaAdvice.addTo(words))
                    .map(words -> workload.map(set -> Redaction.withoutTemplate(words, set))
                            .orElse(words))
                    .ifPresentOrElse(
                            words -> without.forEach(member -> missing.put(member, words)),
                            () -> workload.ifPresent(set -> without.stream()
                                    .limit(MOST_PODS)
                                    .forEach(member -> answerCache
                                            .to(
                                                    "why " + namespace + "/" + member + " has no pod",
                                                    () -> pods.whyMissing(member, set))
                                            .ifPresent(words -> missing.put(member, words)))));
        }
        Map<String, PodObservation> explained = new HashMap<>(seen.pods());
        seen.pods().values().stream()
                .filter(this::waitsForSomething)
                .limit(MOST_PODS)
                .forEach(pod -> trouble(namespace, pod)
                        .ifPresent(words -> explained.put(pod.name(), pod.withTrouble(Optional.of(words)))));
        explained.replaceAll((member, pod) ->
                isOverdue(pod) ? pod.withTrouble(Optional.of(silence(namespace, pod, workload))) : pod);
        return new ClusterObservation(seen.members(), explained, seen.replies(), missing);
    }

    private Optional<String> trouble(String namespace, PodObservation pod) {
        if (pod.node().isPresent()) {
            return events(namespace, "Pod", pod.name(), OF_PODS);
        }
        Optional<String> failed = unboundClaim(namespace, pod.name(), OF_CLAIMS);
        if (failed.isPresent()) {
            return failed;
        }
        // While the scheduler waits for a volume to be made, which may be ten minutes, it says nothing on the pod.
        Optional<String> awaited = unboundClaim(namespace, pod.name(), OF_PROVISIONERS);
        if (awaited.isPresent()) {
            return awaited.filter(words -> pod.created().plus(PROVISIONING).isBefore(clock.instant()));
        }
        return pod.trouble()
                .or(() -> answerCache.to(
                        "which scheduler " + namespace + "/" + pod.name() + " waits for",
                        () -> pods.silentScheduler(namespace, pod.name())));
    }

    /** The scheduler says only that some claim is unbound. */
    private Optional<String> unboundClaim(String namespace, String pod, Set<String> reasons) {
        return answerCache.to(
                "which claim of " + namespace + "/" + pod + " has " + reasons,
                () -> pods.claims(namespace, pod).stream()
                        .flatMap(claim -> events(namespace, "PersistentVolumeClaim", claim, reasons)
                                .map(words -> "not scheduled: claim " + claim + " gets no volume: "
                                        + words.replaceFirst("\\.$", "")
                                        + (claim.equals(ClusterModel.claim(pod))
                                                ? ". Create the missing object, or correct spec.storage"
                                                : ""))
                                .stream())
                        .findFirst());
    }

    /** When to look again for a pod that does not end: its dead node tells nothing. Empty where none is on its way out, or all are explained. */
    public static Optional<Duration> recheck(ClusterObservation seen, Instant now) {
        return seen.pods().values().stream()
                .filter(pod -> pod.trouble().isEmpty())
                .flatMap(pod -> overdueAt(pod).stream())
                .min(Comparator.naturalOrder())
                .map(due -> due.isAfter(now) ? Duration.between(now, due) : Duration.ZERO);
    }

    private boolean isOverdue(PodObservation pod) {
        return overdueAt(pod).filter(due -> !due.isAfter(clock.instant())).isPresent();
    }

    private static Optional<Instant> overdueAt(PodObservation pod) {
        return pod.endsBy().map(end -> end.plus(OVERDUE));
    }

    /** Kubernetes makes no other pod of that name before it knows that this one has ended: two could write to one disk. */
    private static String silence(String namespace, PodObservation pod, Optional<StatefulSet> workload) {
        String node = pod.node().orElse("?");
        return "its pod was deleted, but node " + node + " has not confirmed its termination; "
                + LostNode.advice(node, "-n " + namespace + " " + pod.name(), LostNode.holdsDisks(workload));
    }

    private boolean waitsForSomething(PodObservation pod) {
        return !pod.ready()
                && !pod.leaving()
                && !pod.agentRan()
                && pod.trouble()
                        .map(words -> UNBOUND.stream().anyMatch(words::contains))
                        .orElse(true)
                && pod.created().plus(PATIENCE).isBefore(clock.instant());
    }

    private Optional<String> events(String namespace, String kind, String name, Set<String> reasons) {
        return answerCache.to(
                "whether " + kind + " " + namespace + "/" + name + " has " + reasons,
                () -> Attachments.withoutPassingFailures(
                                ofTheLatest(client.v1()
                                                .events()
                                                .inNamespace(namespace)
                                                .withField("involvedObject.kind", kind)
                                                .withField("involvedObject.name", name)
                                                .list()
                                                .getItems())
                                        .toList(),
                                clock.instant())
                        .stream()
                        .filter(event -> reasons.contains(event.getReason()))
                        .filter(event -> when(event).plus(FRESH).isAfter(clock.instant()))
                        .max(Comparator.comparing(PodFailures::when))
                        .map(event -> words(event.getMessage())));
    }

    /** A correction makes objects anew under the same names, and what failed before says nothing of those. */
    private static Stream<Event> ofTheLatest(List<Event> events) {
        Optional<String> uid = events.stream()
                .max(Comparator.comparing(PodFailures::when))
                .map(event -> event.getInvolvedObject().getUid());
        return events.stream()
                .filter(event ->
                        uid.equals(Optional.ofNullable(event.getInvolvedObject().getUid())));
    }

    static Instant when(Event event) {
        if (event.getLastTimestamp() != null) {
            return Instant.parse(event.getLastTimestamp());
        }
        return event.getEventTime() == null || event.getEventTime().getTime() == null
                ? Instant.parse(event.getMetadata().getCreationTimestamp())
                : Instant.parse(event.getEventTime().getTime());
    }

    /** A controller begins with what it was about to do, which is known. */
    private static String words(String message) {
        String told = message == null ? "" : message.strip();
        int error = told.indexOf("failed error: ");
        String why = error < 0 ? told : told.substring(error + "failed error: ".length());
        return why.length() <= LONGEST_WORDS ? why : why.substring(0, LONGEST_WORDS) + "...";
    }
}
