package io.ringrift.operator.reconcile;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.PodAgent;
import io.ringrift.operator.model.VolumeRestore;
import io.ringrift.operator.observation.ClusterObservation;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses the agent's image if the spec names none. Once an image has run, an upgrade of the operator keeps it. */
final class PinnedImage {
    private PinnedImage() {}

    /**
     * Returns nothing if the operator's default applies, so that a mistyped default can be corrected in the chart.
     *
     * @param workload our own or the adopted one; it has the image if the status is lost
     */
    static Optional<String> of(RingRiftCluster cluster, Optional<StatefulSet> workload, List<Pod> pods) {
        RingRiftClusterStatus status = cluster.knownStatus();
        Optional<String> restored = VolumeRestore.agentImage(pods);
        if (status.stage() == null && restored.isEmpty() && pods.stream().noneMatch(PinnedImage::agentStarted)) {
            return Optional.empty();
        }
        return Optional.ofNullable(status.agentImage())
                .or(() -> workload.flatMap(ClusterModel::agentImageIn))
                .or(() -> restored);
    }

    /** The startup probe has passed, which an image of another program never does. */
    private static boolean agentStarted(Pod pod) {
        return Stream.ofNullable(pod.getStatus())
                .flatMap(status -> Stream.concat(
                        status.getInitContainerStatuses().stream(), status.getContainerStatuses().stream()))
                .anyMatch(container ->
                        PodAgent.CONTAINER.equals(container.getName()) && Boolean.TRUE.equals(container.getStarted()));
    }

    /** Adds the way out to the troubles that name an image which the chart no longer has. */
    static ClusterObservation explain(ClusterObservation seen, ClusterModel model, String defaultImage) {
        if (model.spec().agent().image() != null || model.agentImage().equals(defaultImage)) {
            return seen;
        }
        String advice = " (status.agentImage pins this image: set spec.agent.image to change it)";
        var pods = new HashMap<>(seen.pods());
        pods.replaceAll((name, pod) -> pod.withTrouble(
                pod.trouble().map(words -> words.contains(model.agentImage()) ? words + advice : words)));
        return new ClusterObservation(seen.members(), pods, seen.replies());
    }
}
