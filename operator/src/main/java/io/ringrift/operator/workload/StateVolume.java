package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.SecurityContextBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.PodAgent;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives the agent a directory on a volume of an adopted workload. Only that directory is mounted, so the agent cannot
 * reach the owner's files. No fsGroup is added, because the kubelet would change the permissions of all of them.
 */
public final class StateVolume {
    /** The agent uses the emptyDir at this path if its new directory turns out not to be writable. */
    static final String FALLBACK_PATH = PodAgent.DATA_PATH + "-fallback";

    private StateVolume() {}

    /** The cluster's directory, relative to the volume's root. */
    public static String directory(String cluster) {
        return ".ringrift/" + cluster;
    }

    /** Each pod has a subdirectory, because pods may share the volume. */
    static Optional<VolumeMount> mount(ClusterModel model) {
        return model.spec()
                .stateVolume()
                .map(volume -> new VolumeMountBuilder()
                        .withName(volume)
                        .withMountPath(PodAgent.DATA_PATH)
                        .withSubPathExpr(directory(model.name()) + "/$("
                                + AgentContainer.nodeId().getName() + ")")
                        .build());
    }

    /** The ids with which the agent can write to its directory; empty if the usual ones apply. */
    static Optional<SecurityContext> ids(ClusterModel model, PodSpec pod) {
        if (model.spec().stateVolume().isEmpty()) {
            return Optional.empty();
        }
        SecurityContext wanted = model.spec().agent().securityContext();
        boolean rootForbidden = wanted != null && Boolean.TRUE.equals(wanted.getRunAsNonRoot());
        // An agent keeps the ids with which it has written its files.
        return PodAgent.stateMount(pod)
                .flatMap(any -> PodAgent.in(pod))
                .map(Container::getSecurityContext)
                .or(() -> Optional.of(
                                new SecurityContextBuilder().withRunAsUser(0L).build())
                        .filter(root -> VolumeAccess.needsRoot(model, pod)))
                .map(ids -> rootForbidden && Objects.equals(ids.getRunAsUser(), 0L)
                        ? ids.edit().withRunAsUser(null).build()
                        : ids);
    }

    /** Whether Kubernetes is asked to let all containers write to the pod's volumes. */
    public static boolean hasFsGroup(PodSpec pod) {
        return pod.getSecurityContext() != null && pod.getSecurityContext().getFsGroup() != null;
    }

    /** The names of the owner's containers that may run as root. An image's own user is not known here. */
    public static List<String> rootContainers(PodSpec pod) {
        PodSecurityContext shared = Objects.requireNonNullElseGet(pod.getSecurityContext(), PodSecurityContext::new);
        return Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream())
                .filter(container -> !PodAgent.CONTAINER.equals(container.getName()) && mayRunAsRoot(container, shared))
                .map(Container::getName)
                .toList();
    }

    private static boolean mayRunAsRoot(Container container, PodSecurityContext shared) {
        Optional<SecurityContext> own = Optional.ofNullable(container.getSecurityContext());
        Long user = own.map(SecurityContext::getRunAsUser).orElse(shared.getRunAsUser());
        Boolean nonRoot = own.map(SecurityContext::getRunAsNonRoot).orElse(shared.getRunAsNonRoot());
        return (user == null || user == 0) && !Boolean.TRUE.equals(nonRoot);
    }
}
