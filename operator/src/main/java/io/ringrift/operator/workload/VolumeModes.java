package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.DownwardAPIVolumeFile;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeProjection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Tells whether an fsGroup makes the kubelet change the modes of the owner's files. Pure. */
public final class VolumeModes {
    /** An fsGroup adds these bits to the files of Secrets, ConfigMaps and the like. */
    private static final int GROUP_READS = 0440;

    private VolumeModes() {}

    static boolean changeIn(PodSpec pod, List<PersistentVolumeClaim> claimTemplates) {
        return pod.getVolumes().stream().anyMatch(VolumeModes::changeOn)
                || claimTemplates.stream()
                        .anyMatch(claim ->
                                !AgentVolumes.isOurs(claim.getMetadata().getName()));
    }

    /** An emptyDir has no files yet. What is behind a claim is not known here, so it counts as a disk. */
    public static boolean changeOn(Volume volume) {
        if (AgentVolumes.isOurs(volume.getName()) || volume.getEmptyDir() != null || isLeftAlone(volume)) {
            return false;
        }
        return declaredModes(volume)
                .map(modes -> modes.stream().anyMatch(mode -> mode != null && (mode & GROUP_READS) != GROUP_READS))
                .orElse(true);
    }

    private static boolean isLeftAlone(Volume volume) {
        return volume.getHostPath() != null
                || volume.getNfs() != null
                || volume.getImage() != null
                || isReadOnly(volume);
    }

    /** Only the volume's own flag counts: the kubelet changes one that is merely mounted read-only. */
    private static boolean isReadOnly(Volume volume) {
        return Stream.of(
                        Optional.ofNullable(volume.getPersistentVolumeClaim()).map(claim -> claim.getReadOnly()),
                        Optional.ofNullable(volume.getCsi()).map(csi -> csi.getReadOnly()),
                        Optional.ofNullable(volume.getIscsi()).map(iscsi -> iscsi.getReadOnly()),
                        Optional.ofNullable(volume.getFc()).map(fc -> fc.getReadOnly()))
                .anyMatch(readOnly -> readOnly.orElse(false));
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
                        projected.getSources().stream().flatMap(VolumeModes::ofSource)));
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
