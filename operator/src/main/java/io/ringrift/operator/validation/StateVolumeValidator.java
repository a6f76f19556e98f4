package io.ringrift.operator.validation;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.api.RingRiftClusterSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Checks that {@code workloadRef.stateVolume} names a writable file system that outlives its pod. */
public final class StateVolumeValidator {
    private StateVolumeValidator() {}

    public static Optional<String> problem(RingRiftClusterSpec spec, StatefulSet workload) {
        return spec.stateVolume()
                .filter(name -> !usable(workload).contains(name))
                .map(name -> "spec.workloadRef.stateVolume is " + name
                        + ", but StatefulSet " + workload.getMetadata().getName()
                        + " has no writable PersistentVolumeClaim"
                        + " with a file system under that name: " + remedy(usable(workload)));
    }

    private static String remedy(List<String> usable) {
        return (usable.isEmpty() ? "give it one" : "set the field to " + String.join(" or ", usable))
                + ", or remove the field";
    }

    private static List<String> usable(StatefulSet workload) {
        Map<String, Boolean> volumes = new TreeMap<>();
        for (Volume volume : workload.getSpec().getTemplate().getSpec().getVolumes()) {
            var claim = volume.getPersistentVolumeClaim();
            volumes.put(volume.getName(), claim != null && !Boolean.TRUE.equals(claim.getReadOnly()));
        }
        // A claim template replaces a volume of the same name.
        for (PersistentVolumeClaim claim : workload.getSpec().getVolumeClaimTemplates()) {
            volumes.put(
                    claim.getMetadata().getName(),
                    !"Block".equals(claim.getSpec().getVolumeMode())
                            && !List.of("ReadOnlyMany").equals(claim.getSpec().getAccessModes()));
        }
        workload.getSpec().getTemplate().getSpec().getContainers().stream()
                .flatMap(container -> container.getVolumeDevices().stream())
                .forEach(device -> volumes.remove(device.getName()));
        return volumes.keySet().stream().filter(volumes::get).toList();
    }
}
