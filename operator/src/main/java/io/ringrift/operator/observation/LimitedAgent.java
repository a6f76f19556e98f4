package io.ringrift.operator.observation;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateRunning;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.ringrift.operator.model.PodAgent;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * An agent's container that runs under a CPU limit. The limit is the pod's, so it may come from a LimitRange.
 *
 * @param since when it began to run, by its node's clock
 * @param started it has answered the kubelet
 */
public record LimitedAgent(long limitMillicores, Instant since, boolean started) {
    /** With TLS and Raft, an agent uses about this much CPU time until it is at rest. */
    private static final Duration START_CPU = Duration.ofSeconds(6);

    static Optional<LimitedAgent> of(Pod pod) {
        return Optional.ofNullable(pod.getSpec())
                .flatMap(PodAgent::in)
                .map(Container::getResources)
                .map(ResourceRequirements::getLimits)
                .map(limits -> limits.get("cpu"))
                .map(limit -> limit.getNumericalAmount().movePointRight(3).longValue())
                .filter(millicores -> millicores > 0)
                .flatMap(millicores -> PodTrouble.containers(pod)
                        .filter(container -> PodAgent.CONTAINER.equals(container.getName()))
                        .flatMap(container -> running(millicores, container).stream())
                        .findFirst());
    }

    private static Optional<LimitedAgent> running(long millicores, ContainerStatus agent) {
        return Optional.ofNullable(agent.getState())
                .map(ContainerState::getRunning)
                .map(ContainerStateRunning::getStartedAt)
                .map(at -> new LimitedAgent(millicores, Instant.parse(at), Boolean.TRUE.equals(agent.getStarted())));
    }

    /** Whether its limit cannot yet have allowed it the CPU time that a start takes. */
    public boolean isStarting(Instant now) {
        return now.isBefore(since.plus(START_CPU.multipliedBy(1_000).dividedBy(limitMillicores)));
    }

    /**
     * What its limit says of an agent that has not reported. A refusal or a bad certificate has another cause, once the
     * kubelet has had an answer.
     *
     * @param timedOut it takes the operator's connections, and is too slow on them
     */
    public Optional<CpuShortage> shortage(boolean timedOut, Instant now) {
        return isStarting(now) && (!started || timedOut)
                ? CpuShortage.of(limitMillicores, Duration.between(since, now))
                : Optional.empty();
    }
}
