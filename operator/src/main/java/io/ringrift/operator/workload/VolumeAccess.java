package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.TemplateDigest;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides how the agent may write to its volume, whose root usually belongs to root and has mode 0755. With
 * {@code storage} it gets either an fsGroup or root. An fsGroup holds for all volumes of a pod, so the agent is root if
 * the group would change the owner's files, but only in a pod that already allows root. Pure.
 */
final class VolumeAccess {
    static final String OVERRIDE = "DAC_OVERRIDE";

    private VolumeAccess() {}

    /** A {@code stateVolume} holds the owner's files itself, so it never gets one. */
    static boolean addsFsGroup(ClusterModel model, PodSpec pod) {
        if (model.spec().storage() == null || !lacksFsGroup(model, pod)) {
            return false;
        }
        if (model.existing().filter(stored -> staysRoot(model, stored)).isPresent()) {
            return false;
        }
        return !VolumeModes.changeIn(pod, model.spec().knownClaimTemplates())
                || !mayBeRoot(model, pod)
                || model.existing().filter(VolumeAccess::inheritsGroup).isPresent();
    }

    static boolean needsRoot(ClusterModel model, PodSpec pod) {
        if (!lacksFsGroup(model, pod)) {
            return false;
        }
        if (model.spec().storage() != null) {
            return !addsFsGroup(model, pod);
        }
        return model.spec().stateVolume().isPresent()
                && !StateVolume.rootContainers(pod).isEmpty();
    }

    /**
     * The ids of an agent with {@code storage}. One that was made root gives that up for an fsGroup, and keeps the group
     * that may write its files.
     *
     * @param kept the ids with which the volumes were written
     */
    static SecurityContext ids(ClusterModel model, PodSpec pod, SecurityContext kept) {
        if (needsRoot(model, pod)) {
            return kept.edit().withRunAsUser(0L).build();
        }
        return wasMadeRoot(kept) ? kept.edit().withRunAsUser(null).build() : kept;
    }

    /** What the resource says for the agent comes before what the owner's containers allow. */
    private static boolean mayBeRoot(ClusterModel model, PodSpec pod) {
        SecurityContext wanted =
                Objects.requireNonNullElseGet(model.spec().agent().securityContext(), SecurityContext::new);
        if (wanted.getRunAsUser() != null) {
            return wanted.getRunAsUser() == 0;
        }
        return !Boolean.TRUE.equals(wanted.getRunAsNonRoot())
                && !StateVolume.rootContainers(pod).isEmpty();
    }

    /** Whether a root agent needs {@link #OVERRIDE}, because its files may belong to another user. */
    static boolean overridesModes(ClusterModel model, PodSpec pod) {
        return model.spec().stateVolume().isPresent()
                || needsRoot(model, pod)
                || model.existing()
                        .flatMap(VolumeAccess::agentIds)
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

    /**
     * Whether the stored template has a group of ours that these rules would not give it, as 0.10.0 added one to every
     * pod. The owner's containers may depend on it to use their own volumes.
     */
    private static boolean inheritsGroup(StatefulSet stored) {
        PodSpec pod = stored.getSpec().getTemplate().getSpec();
        Long user = agentIds(stored).map(SecurityContext::getRunAsUser).orElse(null);
        boolean ours = StateVolume.hasFsGroup(pod)
                && pod.getSecurityContext().getFsGroup().equals(user)
                && pod.getSecurityContext().getFsGroupChangePolicy() != null;
        return ours
                && VolumeModes.changeIn(pod, stored.getSpec().getVolumeClaimTemplates())
                && (user == 0 || !StateVolume.rootContainers(pod).isEmpty());
    }

    /** An upgrade of the operator changes no user, so a root agent waits for the next change of its template. */
    private static boolean staysRoot(ClusterModel model, StatefulSet stored) {
        return agentIds(stored).filter(VolumeAccess::wasMadeRoot).isPresent()
                && !StateVolume.hasFsGroup(stored.getSpec().getTemplate().getSpec())
                && TemplateDigest.isIn(stored, model);
    }

    private static Optional<SecurityContext> agentIds(StatefulSet workload) {
        return ClusterModel.agentIn(workload).map(Container::getSecurityContext);
    }
}
