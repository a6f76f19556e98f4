package io.ringrift.operator.status;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Pod;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.TemplateDigest;
import io.ringrift.operator.podupdate.RollProgress;
import io.ringrift.operator.rollout.UnreachableMembers;
import io.ringrift.operator.storage.VolumeReport;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The condition that deployment tools wait for: the stage, template, restart and replicas that were asked for run. */
public final class RolledOutCondition {
    public static final String TYPE = "RolledOut";

    /** If one of these is False, the first gives its reason and message. */
    private static final List<String> REQUIRED = List.of(
            ClusterConditions.WORKLOAD_ACCEPTED,
            ClusterConditions.OBJECTS_APPLIED,
            ClusterConditions.PODS_UPDATED,
            VolumeReport.CONDITION,
            ClusterConditions.READY);

    public record Missing(String reason, String message) {}

    private RolledOutCondition() {}

    /**
     * @param status with all other conditions
     * @param pods all that carry the cluster's label
     */
    public static RingRiftClusterStatus addTo(
            RingRiftClusterStatus status, Facts facts, ClusterModel model, List<Pod> pods) {
        var added = new Conditions(facts.cluster().knownStatus().conditions(), facts.resourceGeneration(), facts.now());
        failure(status, facts)
                .or(() -> REQUIRED.stream()
                        .flatMap(type -> unmet(status, type).stream())
                        .findFirst())
                .or(() -> stage(status, facts))
                .or(() -> pods(model, pods))
                .ifPresentOrElse(
                        missing -> added.put(TYPE, false, missing.reason(), missing.message()),
                        () -> added.put(
                                TYPE,
                                true,
                                "AsSpecified",
                                facts.isScaledToZero()
                                        ? "No pods are wanted."
                                        : "All " + facts.replicas() + " pods run the current template at stage "
                                                + status.stage() + "."));
        return status.withConditions(Stream.concat(status.conditions().stream(), added.list().stream())
                .toList());
    }

    /**
     * Withdraws a True before the operator acts on a roll. A restart through the StatefulSet leaves the resource's
     * generation as it is, so nothing else tells a waiting client that the True is stale.
     */
    public static RingRiftClusterStatus beforeRoll(
            RingRiftClusterStatus status, RingRiftCluster cluster, RollProgress roll, Instant now) {
        if (!roll.underWay() || !StatusReport.is(status.conditions(), TYPE)) {
            return status;
        }
        var conditions =
                new Conditions(status.conditions(), cluster.getMetadata().getGeneration(), now);
        status.conditions().forEach(condition -> conditions.keep(condition.getType()));
        conditions.put(TYPE, false, "Rolling", roll.sentence());
        return new Health(Health.State.MOVING, "Rolling", roll.sentence())
                .addTo(status.withConditions(conditions.list()), cluster, now);
    }

    /** Flux and Argo CD are told to give up at these reasons. */
    private static Optional<Missing> failure(RingRiftClusterStatus status, Facts facts) {
        return unmet(status, ClusterConditions.TEMPLATE_ACCEPTED)
                .map(refused -> new Missing("TemplateRefused", refused.message()))
                .or(() -> Optional.of(facts.decision())
                        .filter(decision -> decision.phase() == Phase.DEGRADED)
                        .map(decision -> new Missing("RolloutFailed", ClusterConditions.sentence(decision.message()))));
    }

    private static Optional<Missing> unmet(RingRiftClusterStatus status, String type) {
        return status.conditions().stream()
                .filter(condition -> type.equals(condition.getType()) && "False".equals(condition.getStatus()))
                .findFirst()
                .map((Condition condition) -> new Missing(condition.getReason(), condition.getMessage()));
    }

    private static Optional<Missing> stage(RingRiftClusterStatus status, Facts facts) {
        Phase phase = facts.decision().phase();
        boolean reached = facts.cluster().getSpec().stage().equals(status.stage())
                && (phase == Phase.STABLE || facts.isScaledToZero());
        return reached || (facts.cluster().wantsStop() && status.stage() == null)
                ? Optional.empty()
                : Optional.of(new Missing(
                        phase.word(),
                        ClusterConditions.sentence(facts.decision().message())));
    }

    /** Pods are compared with the spec itself: the StatefulSet may lag behind it, or belong to somebody else. */
    public static Optional<Missing> pods(ClusterModel model, List<Pod> pods) {
        int replicas = model.spec().replicas();
        List<String> wanted =
                model.members().subList(0, Math.min(replicas, model.members().size()));
        List<String> surplus = names(
                        pods, pod -> !wanted.contains(pod.getMetadata().getName()))
                .stream()
                .filter(name -> name.matches(".*-[0-9]+"))
                .toList();
        if (!surplus.isEmpty()) {
            return Optional.of(
                    new Missing("ScalingIn", "Still to be removed: " + UnreachableMembers.names(surplus) + "."));
        }
        String digest = TemplateDigest.of(model);
        List<String> outdated =
                names(pods, pod -> wanted.contains(pod.getMetadata().getName()) && !isMadeFrom(digest, pod));
        return outdated.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new Missing("Rolling", "Still to be replaced: " + UnreachableMembers.names(outdated) + "."));
    }

    public static boolean isMadeFrom(String digest, Pod pod) {
        return pod.getMetadata().getAnnotations() != null
                && digest.equals(pod.getMetadata().getAnnotations().get(Labels.TEMPLATE));
    }

    private static List<String> names(List<Pod> pods, Predicate<Pod> matches) {
        return pods.stream()
                .filter(pod -> pod.getMetadata().getDeletionTimestamp() == null && matches.test(pod))
                .map(pod -> pod.getMetadata().getName())
                .sorted()
                .toList();
    }
}
