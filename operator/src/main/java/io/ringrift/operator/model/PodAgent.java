package io.ringrift.operator.model;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the agent's container in a pod. */
public final class PodAgent {
    public static final String CONTAINER = "ringrift-agent";

    /** The volume with Raft's log. */
    public static final String DATA_VOLUME = "ringrift-data";

    public static final String DATA_PATH = "/var/lib/ringrift";
    public static final String CLUSTER_NAME = "RINGRIFT_CLUSTER_NAME";
    public static final String DISKS_OF = "RINGRIFT_RAFT_DISKS_OF";

    private PodAgent() {}

    /** The agent's variables that say which cluster it and its disk belong to. */
    public static List<EnvVar> identity(Container agent) {
        return agent.getEnv().stream()
                .filter(variable -> CLUSTER_NAME.equals(variable.getName()) || DISKS_OF.equals(variable.getName()))
                .toList();
    }

    /** Whether Raft's log is lost with that pod. */
    public static boolean hasDataInEmptyDir(PodSpec pod) {
        return pod != null
                && stateMount(pod).isEmpty()
                && pod.getVolumes().stream()
                        .anyMatch(volume -> DATA_VOLUME.equals(volume.getName()) && volume.getEmptyDir() != null);
    }

    /** The claim that holds Raft's log; empty if that is on another kind of volume. */
    public static Optional<String> dataClaim(PodSpec pod) {
        String name = stateMount(pod).map(VolumeMount::getName).orElse(DATA_VOLUME);
        return pod.getVolumes().stream()
                .filter(volume -> name.equals(volume.getName()) && volume.getPersistentVolumeClaim() != null)
                .map(volume -> volume.getPersistentVolumeClaim().getClaimName())
                .findFirst();
    }

    /** The agent's mount of an adopted workload's volume; empty if it uses a volume of its own. */
    public static Optional<VolumeMount> stateMount(PodSpec pod) {
        return in(pod).stream()
                .flatMap(agent -> agent.getVolumeMounts().stream())
                .filter(mount -> DATA_PATH.equals(mount.getMountPath()) && mount.getSubPathExpr() != null)
                .findFirst();
    }

    /** The value of one of the agent's variables. @param pod may be null */
    public static Optional<String> variable(PodSpec pod, String name) {
        return Optional.ofNullable(pod).flatMap(PodAgent::in).stream()
                .flatMap(agent -> agent.getEnv().stream())
                .filter(variable -> name.equals(variable.getName()))
                .findFirst()
                .map(EnvVar::getValue);
    }

    /** The agent is a native sidecar beside a workload, and an ordinary container if it is alone. */
    public static Optional<Container> in(PodSpec pod) {
        return Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream())
                .filter(container -> CONTAINER.equals(container.getName()))
                .findFirst();
    }
}
