package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.model.ClusterModel;
import java.util.Optional;

/**
 * Under which ids the agent runs, and to which group a volume of its own belongs. A null is left to the platform.
 *
 * <p>What the resource says for the agent comes first. An agent with a volume keeps the ids that its cluster's pods have written it with: not every
 * kind of volume can be handed over to somebody else. Then the pod's own ids hold, which fit whatever rules there are for pods; but root
 * only as {@link VolumeAccess} decides. Where nobody has set any, a platform that assigns ids does so; elsewhere they are the image's.
 *
 * @param volumeGroup the fsGroup to add; null for none
 */
record AgentIds(Long user, Long group, Long volumeGroup) {

    /** User and group of the image. */
    static final long IMAGE = 10_001L;

    private static final SecurityContext NOTHING = new SecurityContext();

    static AgentIds of(ClusterModel model, PodSpec workload) {
        PodSecurityContext pod = workload.getSecurityContext();
        SecurityContext wanted =
                Optional.ofNullable(model.spec().agent().securityContext()).orElse(NOTHING);
        SecurityContext kept = StateVolume.ids(model, workload)
                .orElseGet(() -> VolumeAccess.ids(model, workload, kept(model).orElse(NOTHING)));
        boolean assigned = model.platform().assignsUserIds();
        boolean podIsRoot = pod != null && Long.valueOf(0).equals(pod.getRunAsUser());
        Long unsaid = assigned && !podIsRoot ? null : (Long) IMAGE;
        Long podUser = pod == null || podIsRoot ? null : pod.getRunAsUser();
        Long podGroup = pod == null ? null : pod.getRunAsGroup();
        Long user = first(wanted.getRunAsUser(), kept.getRunAsUser(), podUser, unsaid);
        Long group = first(wanted.getRunAsGroup(), kept.getRunAsGroup(), podGroup, unsaid);
        return new AgentIds(user, group, VolumeAccess.addsFsGroup(model, workload) ? user : null);
    }

    private static Optional<SecurityContext> kept(ClusterModel model) {
        return model.existing()
                .filter(workload -> model.spec().storage() != null && hasPods(workload))
                .flatMap(ClusterModel::agentIn)
                .map(Container::getSecurityContext);
    }

    private static boolean hasPods(StatefulSet workload) {
        Integer pods =
                workload.getStatus() == null ? null : workload.getStatus().getReplicas();
        return pods != null && pods > 0;
    }

    private static Long first(Long... candidates) {
        for (Long candidate : candidates) {
            if (candidate != null) {
                return candidate;
            }
        }
        return null;
    }
}
