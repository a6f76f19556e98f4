package io.ringrift.operator.injection;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Ordinals;
import io.ringrift.operator.model.Revisions;
import io.ringrift.operator.model.Transition;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells when a deleted resource may take its Secrets and its ConfigMap with it. Pure.
 *
 * @param workload without the agent in its template
 * @param pods all that the workload selects
 */
public record AgentRemoval(String cluster, StatefulSet workload, List<Pod> pods) {
    private static final String PREFIX = "This resource will be deleted once the agent is removed from its workload. ";

    public static Transition blocked(String why) {
        return new Transition(true, "WorkloadKeepsAgent", PREFIX + why);
    }

    public Stream<Pod> withAgent() {
        return running().filter(pod -> Labels.cluster(pod.getMetadata()).equals(Optional.of(cluster)));
    }

    /** Empty if no pod has the agent, or could be recreated with it. */
    public Optional<Transition> waitsFor() {
        if (withAgent().findAny().isEmpty() && !recreatesOldPod()) {
            return Optional.empty();
        }
        String name = "StatefulSet " + workload.getMetadata().getName();
        String how = Injection.rolls(workload)
                ? "Waiting for the rolling update of " + name
                        + (Injection.partition(workload) > 0 ? "; lower its partition to 0." : ".")
                : name + " has the update strategy "
                        + workload.getSpec().getUpdateStrategy().getType() + ": delete its pods, one at a time.";
        return Optional.of(new Transition(false, "RemovingAgent", PREFIX + how));
    }

    private boolean recreatesOldPod() {
        StatefulSetStatus status = workload.getStatus();
        if (!Injection.rolls(workload) || status == null || status.getCurrentRevision() == null) {
            return false;
        }
        int old = status.getCurrentRevision().equals(status.getUpdateRevision())
                ? 0
                : Math.min(StuckPods.firstUpdated(workload), workload.getSpec().getReplicas());
        return !Revisions.isObserved(workload)
                || running().filter(pod -> Ordinals.of(pod) < old).count() < old;
    }

    private Stream<Pod> running() {
        return pods.stream().filter(pod -> pod.hasOwnerReferenceFor(workload) && !pod.isMarkedForDeletion());
    }
}
