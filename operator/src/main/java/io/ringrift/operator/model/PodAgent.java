package io.ringrift.operator.model;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the agent's container in a pod. */
public final class PodAgent {
    public static final String CONTAINER = "ringrift-agent";

    private PodAgent() {}

    /** The agent is a native sidecar beside a workload, and an ordinary container if it is alone. */
    public static Optional<Container> in(PodSpec pod) {
        return Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream())
                .filter(container -> CONTAINER.equals(container.getName()))
                .findFirst();
    }
}
