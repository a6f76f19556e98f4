package io.ringrift.operator.model;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.Optional;

/** How to give up the pods of a node that has stopped reporting. Pure. */
public final class LostNode {
    private LostNode() {}

    /** Whether the workload's pods may have disks that are attached to their node. */
    public static boolean holdsDisks(Optional<StatefulSet> workload) {
        return workload.map(StatefulSet::getSpec)
                .filter(spec -> !spec.getVolumeClaimTemplates().isEmpty()
                        || spec.getTemplate().getSpec().getVolumes().stream()
                                .anyMatch(volume -> volume.getPersistentVolumeClaim() != null))
                .isPresent();
    }

    /**
     * The way out, as the end of a sentence. After a forced deletion, disks stay attached for six minutes. The taint
     * frees them at once, which is safe only if nothing writes to them.
     *
     * @param pods the arguments with which kubectl selects the pods
     */
    public static String advice(String node, String pods, boolean holdsDisks) {
        return holdsDisks
                ? "if its machine is off, run `kubectl taint node " + node
                        + " node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`, and remove that taint if it returns"
                : "if it is permanently lost, run `kubectl delete pod " + pods + " --force`";
    }
}
