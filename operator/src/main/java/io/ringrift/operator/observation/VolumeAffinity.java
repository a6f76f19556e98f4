package io.ringrift.operator.observation;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaimVolumeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.Volume;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** Recognizes a pod that waits for the node or zone of a volume. That node may be gone, or only down, cordoned or full. */
final class VolumeAffinity {
    /** The scheduler's words differ between versions of Kubernetes. Some give no reason if no node is left to try. */
    private static final Pattern CONFLICT = Pattern.compile(
            "volume node affinity conflict|PersistentVolume's node affinity|\\[VolumeBinding]|nodeinfo not found"
                    + "|by the prefilter result|are available:[ .]*(preemption|$)");

    private VolumeAffinity() {}

    /** Returns all claims of such a pod, because the scheduler does not say which one it means. */
    static List<String> claims(Pod pod) {
        if (PodTrouble.unscheduled(pod)
                .map(PodCondition::getMessage)
                .filter(CONFLICT.asPredicate())
                .isEmpty()) {
            return List.of();
        }
        return pod.getSpec().getVolumes().stream()
                .map(Volume::getPersistentVolumeClaim)
                .filter(Objects::nonNull)
                .map(PersistentVolumeClaimVolumeSource::getClaimName)
                .toList();
    }
}
