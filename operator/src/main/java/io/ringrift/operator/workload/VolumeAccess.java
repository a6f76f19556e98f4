package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.DownwardAPIVolumeFile;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeProjection;
import io.ringrift.operator.model.ClusterModel;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides how the agent may write to its volume, whose root usually belongs to root and has mode 0755. An fsGroup holds
 * for all volumes of a pod, so one is added only if it changes the mode of none of the owner's files. Otherwise the
 * agent becomes root, but only in a pod that already allows it. Pure.
 */
final class VolumeAccess {
    static final String OVERRIDE = "DAC_OVERRIDE";

    /** An fsGroup adds these bits to the files of Secrets, ConfigMaps and the like. */
    private static final int GROUP_READS = 0440;

    private VolumeAccess() {}

    /** A {@code stateVolume} holds the owner's files itself, so it never gets one. */
    static boolean addsFsGroup(ClusterModel model, PodSpec pod) {
        return model.spec().storage() != null
                && lacksFsGroup(model, pod)
                && (hadFsGroup(model)
                        || (model.spec().knownClaimTemplates().isEmpty()
                                && pod.getVolumes().stream().allMatch(VolumeAccess::keepsItsModes)));
    }

    static boolean needsRoot(ClusterModel model, PodSpec pod) {
        return (model.spec().storage() != null || model.spec().stateVolume().isPresent())
                && lacksFsGroup(model, pod)
                && !addsFsGroup(model, pod)
                && !StateVolume.rootContainers(pod).isEmpty();
    }

    /**
     * The ids of an agent with {@code storage}. One that was made root gives that up for an fsGroup, and keeps the group
     * that may write its files.
     *
     * @param kept the ids with which the volumes were written
     */
    static SecurityContext ids(ClusterModel model, PodSpec pod, SecurityContext kept) {
        SecurityContext wanted = model.spec().agent().securityContext();
        boolean rootForbidden = wanted != null && Boolean.TRUE.equals(wanted.getRunAsNonRoot());
        if (!rootForbidden && needsRoot(model, pod)) {
            return kept.edit().withRunAsUser(0L).build();
        }
        boolean hasGroup = !lacksFsGroup(model, pod) || addsFsGroup(model, pod);
        return wasMadeRoot(kept) && (rootForbidden || hasGroup)
                ? kept.edit().withRunAsUser(null).build()
                : kept;
    }

    /** Whether a root agent needs {@link #OVERRIDE}, because its files may belong to another user. */
    static boolean overridesModes(ClusterModel model, PodSpec pod) {
        return model.spec().stateVolume().isPresent()
                || needsRoot(model, pod)
                || model.existing()
                        .flatMap(ClusterModel::agentIn)
                        .map(Container::getSecurityContext)
                        .filter(VolumeAccess::wasMadeRoot)
                        .isPresent();
    }

    private static boolean wasMadeRoot(SecurityContext ids) {
        return Objects.equals(ids.getRunAsUser(), 0L)
                && ids.getCapabilities() != null
                && ids.getCapabilities().getAdd().contains(OVERRIDE);
    }

    private static boolean lacksFsGroup(ClusterModel model, PodSpec pod) {
        return !StateVolume.hasFsGroup(pod) && !model.platform().assignsUserIds();
    }

    /** The modes have changed already, and the agent and the workload may both depend on the group. */
    private static boolean hadFsGroup(ClusterModel model) {
        return model.existing()
                .filter(workload ->
                        StateVolume.hasFsGroup(workload.getSpec().getTemplate().getSpec()))
                .isPresent();
    }

    private static boolean keepsItsModes(Volume volume) {
        return volume.getEmptyDir() != null
                || volume.getHostPath() != null
                || declaredModes(volume)
                        .filter(modes ->
                                modes.stream().allMatch(mode -> mode == null || (mode & GROUP_READS) == GROUP_READS))
                        .isPresent();
    }

    /** Empty for a volume whose files the kubelet does not write. A null is the default, 0644. */
    private static Optional<List<Integer>> declaredModes(Volume volume) {
        if (volume.getSecret() != null) {
            return modes(
                    volume.getSecret().getDefaultMode(),
                    ofKeys(volume.getSecret().getItems()));
        }
        if (volume.getConfigMap() != null) {
            return modes(
                    volume.getConfigMap().getDefaultMode(),
                    ofKeys(volume.getConfigMap().getItems()));
        }
        if (volume.getDownwardAPI() != null) {
            return modes(
                    volume.getDownwardAPI().getDefaultMode(),
                    ofFields(volume.getDownwardAPI().getItems()));
        }
        return Optional.ofNullable(volume.getProjected())
                .flatMap(projected -> modes(
                        projected.getDefaultMode(),
                        projected.getSources().stream().flatMap(VolumeAccess::ofSource)));
    }

    private static Optional<List<Integer>> modes(Integer byDefault, Stream<Integer> ofItems) {
        return Optional.of(Stream.concat(Stream.of(byDefault), ofItems).toList());
    }

    private static Stream<Integer> ofSource(VolumeProjection source) {
        if (source.getSecret() != null) {
            return ofKeys(source.getSecret().getItems());
        }
        if (source.getConfigMap() != null) {
            return ofKeys(source.getConfigMap().getItems());
        }
        return source.getDownwardAPI() == null
                ? Stream.empty()
                : ofFields(source.getDownwardAPI().getItems());
    }

    private static Stream<Integer> ofKeys(List<KeyToPath> items) {
        return items.stream().map(KeyToPath::getMode);
    }

    private static Stream<Integer> ofFields(List<DownwardAPIVolumeFile> items) {
        return items.stream().map(DownwardAPIVolumeFile::getMode);
    }
}
