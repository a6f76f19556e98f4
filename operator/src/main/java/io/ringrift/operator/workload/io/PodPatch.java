package io.ringrift.operator.workload.io;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.MetadataChange;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.rollout.Assignment;
import io.ringrift.operator.secrets.TokenRotation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A small change of a pod's metadata that restarts nothing. */
public sealed interface PodPatch {
    /** The pod that is meant; a namesake that has taken its place is not. */
    PodObservation pod();

    /** It leads no more. */
    record TakeLeaderLabel(PodObservation pod) implements PodPatch {}

    /** It leads. */
    record GiveLeaderLabel(PodObservation pod) implements PodPatch {}

    /** It votes in Raft, or no more. */
    record MarkVoter(PodObservation pod, boolean votes) implements PodPatch {}

    /**
     * Sets and removes annotations, unless the pod has changed since: a user may have set one of them.
     *
     * @param changes by key; empty removes it
     */
    record Annotate(PodObservation pod, String resourceVersion, Map<String, Optional<String>> changes)
            implements PodPatch {
        public Annotate(Pod pod, Map<String, Optional<String>> changes) {
            this(PodObservation.of(pod), pod.getMetadata().getResourceVersion(), changes);
        }
    }

    /** It gets the present {@code spec.commonMetadata}. */
    record Relabel(PodObservation pod, MetadataChange change) implements PodPatch {}

    /** It gets a label of the operator's. */
    record Label(PodObservation pod, String key, String value) implements PodPatch {}

    /** It gets these owners instead of those that it has. */
    record SetOwners(PodObservation pod, List<OwnerReference> owners) implements PodPatch {}

    /** Its kubelet is to look at the mounted configuration now. */
    record Touch(PodObservation pod, long generation) implements PodPatch {}

    /**
     * An agent that answered the last time has so long to answer to the push before its kubelet is made to look: five touched pods cost
     * an API server and three kubelets about what applying the configuration costs the agents. Those that cannot be pushed to hear of it within a second
     * all the same.
     */
    Duration PUSH_FIRST = Duration.ofMillis(150);

    /**
     * What is needed now.
     *
     * @param now in the order in which it is to be done
     * @param recheck when more may be needed, though nothing may have happened until then
     */
    record Plan(List<PodPatch> now, Optional<Duration> recheck) {
        public Plan {
            now = List.copyOf(now);
        }
    }

    /**
     * So long the last leader's pod is found while nobody leads, as long as its agent answers: it holds requests on the replicated state until somebody does. Without
     * the label connections would be refused.
     */
    Duration BETWEEN_LEADERS = Duration.ofSeconds(3);

    /**
     * What is needed.
     *
     * @param leaderless how long nobody has led; zero: somebody does, or did a moment ago
     * @param handedOut when the configuration was recorded; by the clock of whichever operator worked then
     */
    static Plan plan(
            ClusterObservation seen, Duration leaderless, Assignment assignment, Instant handedOut, Instant now) {
        List<PodPatch> patches = new ArrayList<>(labels(seen, leaderless));
        Duration age = Duration.between(handedOut, now);
        boolean early = !age.isNegative() && age.compareTo(PUSH_FIRST) < 0;
        Map<Boolean, List<PodObservation>> behind = members(seen)
                .filter(pod -> needsTouch(pod, seen, assignment.generationOf(pod.name()), handedOut))
                .collect(Collectors.partitioningBy(
                        pod -> early && seen.report(pod.name()).isPresent()));
        behind.get(false).forEach(pod -> patches.add(new Touch(pod, assignment.generationOf(pod.name()))));
        Stream<Duration> pushed = behind.get(true).isEmpty() ? Stream.empty() : Stream.of(PUSH_FIRST.minus(age));
        Stream<Duration> found = members(seen).anyMatch(pod -> pod.leads() && isBetweenLeaders(pod, seen, leaderless))
                ? Stream.of(BETWEEN_LEADERS.minus(leaderless))
                : Stream.empty();
        return new Plan(patches, Stream.concat(pushed, found).min(Comparator.naturalOrder()));
    }

    /**
     * What makes the leader's label follow the leader. The new one's comes before the old one's goes: for a moment the Service finds two pods, of which one leads no
     * more, which is what it finds anyhow until the operator hears of a new leader; between two requests with none it would refuse connections.
     */
    static List<PodPatch> labels(ClusterObservation seen, Duration leaderless) {
        Optional<String> leader = seen.leader().filter(name -> isThere(name, seen));
        Stream<PodPatch> taken = members(seen)
                .filter(pod -> pod.leads()
                        && !leader.equals(Optional.of(pod.name()))
                        && !isBetweenLeaders(pod, seen, leaderless))
                .map(TakeLeaderLabel::new);
        Stream<PodPatch> given = members(seen)
                .filter(pod -> !pod.leads() && leader.equals(Optional.of(pod.name())))
                .map(GiveLeaderLabel::new);
        return Stream.concat(given, taken).toList();
    }

    /** A pod that is leaving is no longer asked, and its agent answers until the pod ends. */
    private static boolean isBetweenLeaders(PodObservation pod, ClusterObservation seen, Duration leaderless) {
        return seen.leader().isEmpty()
                && (pod.leaving() || seen.report(pod.name()).isPresent())
                && leaderless.compareTo(BETWEEN_LEADERS) < 0;
    }

    /**
     * The leader's Service asks for no readiness, so a leader whose agent is gone must not be found by it, though the others have not missed it yet. A pod
     * that is leaving is no longer asked; it leads until it has handed over.
     */
    private static boolean isThere(String leader, ClusterObservation seen) {
        PodObservation pod = seen.pods().get(leader);
        return pod == null || pod.leaving() || seen.isPresent(leader);
    }

    /** The pods whose mark as voters is missing or has to go. Pods of somebody else's workload are scheduled as their owner says, and need none. */
    static List<PodPatch> votes(ClusterModel model, Stream<Pod> pods) {
        if (model.spec().workloadRef() != null) {
            return List.of();
        }
        return pods.filter(pod -> model.members().contains(pod.getMetadata().getName()))
                .<PodPatch>mapMulti((pod, patches) -> {
                    boolean votes = model.voters().contains(pod.getMetadata().getName());
                    Map<String, String> labels = pod.getMetadata().getLabels();
                    if (votes != (labels != null && Labels.IS_VOTER.equals(labels.get(Labels.VOTER)))) {
                        patches.accept(new MarkVoter(PodObservation.of(pod), votes));
                    }
                })
                .toList();
    }

    /** Annotates the pods that lack the newest ring of tokens, so that their kubelets deliver it now. */
    static List<PodPatch> tokens(TokenRotation rotation, Stream<Pod> pods) {
        String key = Labels.PREFIX + "token-ring";
        String revision = Long.toString(rotation.ring().revision());
        return pods.filter(pod -> rotation.behind().contains(pod.getMetadata().getName()))
                .filter(pod -> pod.getMetadata().getAnnotations() == null
                        || !revision.equals(pod.getMetadata().getAnnotations().get(key)))
                .<PodPatch>map(pod -> new Annotate(pod, Map.of(key, Optional.of(revision))))
                .toList();
    }

    /**
     * Brings {@code spec.commonMetadata} to the pods that run.
     *
     * @param wanted the metadata of a new pod
     */
    static List<PodPatch> commonMetadata(ObjectMeta wanted, Stream<Pod> pods) {
        return pods.filter(pod -> pod.getMetadata().getDeletionTimestamp() == null)
                .<PodPatch>flatMap(pod -> MetadataChange.between(pod.getMetadata(), wanted).stream()
                        .map(change -> new Relabel(PodObservation.of(pod), change)))
                .toList();
    }

    private static Stream<PodObservation> members(ClusterObservation seen) {
        return seen.members().stream().map(seen.pods()::get).filter(Objects::nonNull);
    }

    /** A pod that was made after the configuration has it anyhow; one that runs it needs nothing. */
    private static boolean needsTouch(PodObservation pod, ClusterObservation seen, long generation, Instant handedOut) {
        boolean runs = seen.report(pod.name())
                .filter(report -> report.runs(generation))
                .isPresent();
        return !runs && pod.touched().orElse(0) < generation && pod.created().isBefore(handedOut);
    }
}
