package io.ringrift.operator.reconcile;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.api.DisruptionStatus;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.disruption.PodDemand;
import io.ringrift.operator.model.Revisions;
import io.ringrift.operator.model.TemplateDigest;
import io.ringrift.operator.podupdate.PodHold.Kind;
import io.ringrift.operator.rollout.soak.PodsState;
import io.ringrift.operator.status.RolledOutCondition;
import java.util.List;
import java.util.Set;

/** Compares the pods with the spec itself, because the StatefulSet gets an edit only after the stage is decided. Pure. */
final class ReleaseProgress {
    private ReleaseProgress() {}

    static PodsState of(Observation observed) {
        if (observed.model().stopped()) {
            return PodsState.STOPPED;
        }
        RingRiftClusterStatus status = observed.cluster().knownStatus();
        if (status.hasPlannedDowntime() && status.stage() != null) {
            return PodsState.RESTARTING;
        }
        if (cannotFinishFirst(status)) {
            return PodsState.SETTLED;
        }
        Set<String> members = Set.copyOf(observed.model().members());
        String digest = TemplateDigest.of(observed.model());
        boolean outdated = observed.pods().stream()
                .filter(pod -> members.contains(pod.getMetadata().getName()))
                .anyMatch(pod -> !RolledOutCondition.isMadeFrom(digest, pod)
                        || observed.foreign().filter(set -> isBehind(pod, set)).isPresent());
        // The local mode's processes have no template, and no edit replaces them.
        if (outdated && !observed.model().local()) {
            return PodsState.OUTDATED;
        }
        return observed.seen().readyPods() < members.size() ? PodsState.STARTING : PodsState.SETTLED;
    }

    /** Pods that hold the state, or a job of a suspended queue, wait for the stage. So the stage must not wait for them. */
    static boolean cannotFinishFirst(RingRiftClusterStatus status) {
        List<DisruptionStatus> waiting = status.disruptions();
        return waiting.stream().noneMatch(pod -> PodDemand.AGENT_IMAGE.word.equals(pod.cause()))
                && waiting.stream()
                        .filter(pod -> PodDemand.TEMPLATE.word.equals(pod.cause()))
                        .map(DisruptionStatus::waitsFor)
                        .anyMatch(hold -> Kind.STATE_COPY.word.equals(hold)
                                || (Kind.JOB.word.equals(hold) && status.suspension() != null));
    }

    private static boolean isBehind(Pod pod, StatefulSet adopted) {
        String madeFrom = pod.getMetadata().getLabels().get("controller-revision-hash");
        return Revisions.ofTemplate(adopted)
                .filter(revision -> !revision.equals(madeFrom))
                .isPresent();
    }
}
