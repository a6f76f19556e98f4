package io.ringrift.operator.injection;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.RollingUpdateStatefulSetStrategy;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.model.Revisions;
import io.ringrift.operator.model.VolumeRestore;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.workload.AgentContainer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Pods of somebody else's StatefulSet whose agent holds up a rolling update. Kubernetes waits for a pod to be ready before it replaces it, so neither a
 * corrected agent nor its removal would ever reach them. Pure.
 *
 * @param neverReady they may be evicted: the owner's strategy wants them replaced, and they have served nobody
 * @param crashing their agent ends again and again, but their workload may be at work, so that the owner has to decide
 * @param undecided there may be some, once the StatefulSet's controller has seen the present template
 */
public record StuckPods(List<PodObservation> neverReady, List<PodObservation> crashing, boolean undecided) {
    private static final String REVISION = "controller-revision-hash";

    /** @param pods those with the cluster's label */
    public static StuckPods of(StatefulSet workload, Stream<Pod> pods) {
        boolean rolls =
                "RollingUpdate".equals(workload.getSpec().getUpdateStrategy().getType());
        List<Pod> waiting = pods.filter(
                        pod -> rolls && pod.hasOwnerReferenceFor(workload) && !pod.isMarkedForDeletion())
                .filter(pod -> !VolumeRestore.isUnderWay(pod))
                .filter(pod -> revision(pod) != null
                        && agent(pod).filter(ContainerStatus::getReady).isEmpty())
                .toList();
        if (!Revisions.isObserved(workload)) {
            return new StuckPods(List.of(), List.of(), !waiting.isEmpty());
        }
        List<Pod> outdated = waiting.stream()
                .filter(pod -> !revision(pod).equals(workload.getStatus().getUpdateRevision())
                        && ordinal(pod) >= firstUpdated(workload))
                .toList();
        return new StuckPods(
                outdated.stream()
                        .map(PodObservation::of)
                        .filter(pod -> !pod.everReady())
                        .toList(),
                outdated.stream()
                        .filter(pod -> agent(pod)
                                .filter(agent -> agent.getRestartCount() > 0)
                                .isPresent())
                        .map(PodObservation::of)
                        .filter(PodObservation::everReady)
                        .toList(),
                false);
    }

    /** Below this ordinal the controller would make a pod from the old template again. */
    private static int firstUpdated(StatefulSet workload) {
        RollingUpdateStatefulSetStrategy strategy =
                workload.getSpec().getUpdateStrategy().getRollingUpdate();
        return Objects.requireNonNullElse(
                strategy == null ? workload.getStatus().getCurrentReplicas() : strategy.getPartition(), 0);
    }

    /** Of a pod that a StatefulSet has made. */
    public static int ordinal(Pod pod) {
        String name = pod.getMetadata().getName();
        return Integer.parseInt(name.substring(name.lastIndexOf('-') + 1));
    }

    private static String revision(Pod pod) {
        return pod.getMetadata().getLabels().get(REVISION);
    }

    private static Optional<ContainerStatus> agent(Pod pod) {
        return pod.getStatus().getInitContainerStatuses().stream()
                .filter(container -> AgentContainer.NAME.equals(container.getName()))
                .findFirst();
    }
}
