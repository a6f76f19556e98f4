package io.ringrift.operator.observation;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateRunning;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.ringrift.operator.api.PortsSpec;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.model.AgentPorts;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.Mesh;
import io.ringrift.operator.model.PodAgent;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * What of a pod matters to the operator.
 *
 * @param address its IP; empty until it has one
 * @param node where it runs; empty until it was scheduled
 * @param zone of that node, as newer versions of Kubernetes write it on the pod; empty where it is not known
 * @param leaving it was deleted and is on its way out; not ready then
 * @param endsBy when a pod that is leaving should be gone, by its node's clock
 * @param ready by Kubernetes' word, or as a {@link #standsBy standby}
 * @param startedSince since when its agent is ready and all its containers run, by its node's clock; only of a pod that Kubernetes does not call ready
 * @param leads it carries the leader's label
 * @param touched the configuration generation that it was touched for last
 * @param agentRan its agent has run, so that there may be something on its disk
 * @param unreadyAgentStart when its agent began to run, by its node's clock; empty unless that runs and is not ready
 * @param everReady it is ready, or was
 * @param trouble why it does not start, as a clause behind its name; empty where nothing is known to be wrong
 * @param waitsFor what is missing for it to be ready, likewise, whether or not that is a trouble
 * @param dataInEmptyDir Raft's log is lost with it
 * @param limitedAgent empty unless its agent runs, and has a CPU limit
 * @param proxy what a service mesh has put into it
 * @param pinningClaims its claims, while the scheduler says that a volume keeps it from some nodes
 * @param deletedClaim the claim with its Raft log, if that is deleted as soon as the pod ends
 */
@RecordBuilder
public record PodObservation(
        String name,
        String uid,
        Instant created,
        Optional<String> address,
        Optional<String> node,
        Optional<String> zone,
        boolean leaving,
        Optional<Instant> endsBy,
        boolean ready,
        Optional<Instant> startedSince,
        boolean leads,
        OptionalLong touched,
        boolean agentRan,
        Optional<Instant> unreadyAgentStart,
        boolean everReady,
        Optional<String> trouble,
        Optional<String> waitsFor,
        boolean dataInEmptyDir,
        Optional<LimitedAgent> limitedAgent,
        Optional<Mesh.Proxy> proxy,
        WorkloadState workload,
        List<String> pinningClaims,
        Optional<String> deletedClaim)
        implements PodObservationBuilder.With {
    /**
     * The annotation that is changed on a pod so that its kubelet looks at the pod's volumes at once, not within a minute
     * or two.
     */
    public static final String TOUCH_ANNOTATION = RingRiftCluster.GROUP + "/config-generation";

    /** On nodes, and on pods that were scheduled to them. */
    public static final String ZONE = "topology.kubernetes.io/zone";

    /** Both times are in whole seconds. */
    private static final Duration TAKING_ON = Duration.ofSeconds(1);

    /** What there is to see of that pod. */
    public static PodObservation of(Pod pod) {
        Map<String, String> labels = orEmpty(pod.getMetadata().getLabels());
        Map<String, String> annotations = orEmpty(pod.getMetadata().getAnnotations());
        boolean leaving = pod.getMetadata().getDeletionTimestamp() != null;
        Optional<String> address = pod.getStatus() == null
                ? Optional.empty()
                : Optional.ofNullable(pod.getStatus().getPodIP());
        return new PodObservation(
                pod.getMetadata().getName(),
                pod.getMetadata().getUid(),
                Instant.parse(pod.getMetadata().getCreationTimestamp()),
                address,
                Optional.ofNullable(pod.getSpec()).map(PodSpec::getNodeName),
                Optional.ofNullable(labels.get(ZONE)),
                leaving,
                Optional.ofNullable(pod.getMetadata().getDeletionTimestamp()).map(Instant::parse),
                !leaving && isReady(pod),
                leaving || isReady(pod) ? Optional.empty() : StartedContainers.since(pod),
                Labels.ROLE_LEADER.equals(labels.get(Labels.ROLE)),
                generation(annotations.get(TOUCH_ANNOTATION)),
                agentRan(pod),
                leaving || agentIsReady(pod) ? Optional.empty() : agentStart(pod),
                wasReady(pod),
                leaving || isReady(pod) ? Optional.empty() : PodTrouble.of(pod),
                leaving || isReady(pod) ? Optional.empty() : waitsFor(pod),
                PodAgent.hasDataInEmptyDir(pod.getSpec()),
                LimitedAgent.of(pod),
                Mesh.proxy(annotations),
                WorkloadState.of(pod),
                VolumeAffinity.claims(pod),
                Optional.empty());
    }

    /** A claim that is being deleted ends with its pod, as an emptyDir does. */
    public PodObservation losingClaim(String claim) {
        return withDeletedClaim(Optional.of(claim)).withDataInEmptyDir(true);
    }

    /**
     * The same in a cluster with that spec.
     *
     * @param answers its agent answers the operator. Nothing else tells a standby from a pod on a dead node, whose containers are reported as running
     */
    public static PodObservation of(Pod pod, RingRiftClusterSpec spec, boolean answers) {
        PodObservation seen = of(pod);
        boolean suffices = !spec.awaitReadiness() && seen.startedSince().isPresent();
        seen = seen.withEverReady((seen.everReady() || suffices) && !hasOtherPorts(pod, spec.ports()));
        // The next pod would not find a log that is on a volume which the spec no longer names.
        if (Optional.ofNullable(pod.getSpec())
                .flatMap(PodAgent::stateMount)
                .filter(mount -> !spec.stateVolume().equals(Optional.of(mount.getName())))
                .isPresent()) {
            seen = seen.withDataInEmptyDir(true);
        }
        if (!answers) {
            seen = seen.withStartedSince(Optional.empty());
        }
        if (!suffices) {
            return seen;
        }
        return seen.with()
                .ready(answers)
                .trouble(Optional.empty())
                .waitsFor(answers ? Optional.empty() : Optional.of("its agent does not answer"))
                .build();
    }

    /** It counts as ready only because the resource says {@code awaitReadiness: false}; Kubernetes' budgets and Services do not count it. */
    public boolean standsBy() {
        return ready && startedSince.isPresent();
    }

    /**
     * What a pod did on other ports counts for nothing: a workload that ends because the agent has its port is ready for a moment with each start, and
     * no pod on the corrected ports becomes ready beside those on the old ones.
     */
    private static boolean hasOtherPorts(Pod pod, PortsSpec ports) {
        return Optional.ofNullable(pod.getSpec())
                .flatMap(PodAgent::in)
                .filter(agent -> AgentPorts.hasOtherPorts(agent, ports))
                .isPresent();
    }

    /** The kubelet names the containers and readiness gates that it waits for. A node that is dead, or mistyped in nodeName, says nothing. */
    private static Optional<String> waitsFor(Pod pod) {
        String silence = readiness(pod).isPresent() ? " does not report it as ready" : " has not started it";
        // While an init container runs, Ready blames the containers that wait for it.
        return condition(pod, "Initialized")
                .map(PodCondition::getMessage)
                .or(() -> readiness(pod).map(PodCondition::getMessage))
                .or(() -> Optional.ofNullable(pod.getSpec())
                        .map(PodSpec::getNodeName)
                        .map(node -> "node " + node + silence));
    }

    /** When the agent's container began to run, by its node's clock; empty unless it runs. */
    public static Optional<Instant> agentStart(Pod pod) {
        return PodTrouble.containers(pod)
                .filter(container -> PodAgent.CONTAINER.equals(container.getName()))
                .findFirst()
                .map(ContainerStatus::getState)
                .map(ContainerState::getRunning)
                .map(ContainerStateRunning::getStartedAt)
                .map(Instant::parse);
    }

    private static boolean agentIsReady(Pod pod) {
        return PodTrouble.containers(pod)
                .anyMatch(container ->
                        PodAgent.CONTAINER.equals(container.getName()) && Boolean.TRUE.equals(container.getReady()));
    }

    /** A pod of which the kubelet has told nothing yet has run nothing. */
    private static boolean agentRan(Pod pod) {
        return PodTrouble.containers(pod)
                .filter(container -> PodAgent.CONTAINER.equals(container.getName()))
                .flatMap(agent -> Stream.of(agent.getState(), agent.getLastState()))
                .anyMatch(PodObservation::tellsOfARun);
    }

    private static boolean tellsOfARun(ContainerState state) {
        return state != null
                && (state.getRunning() != null
                        || state.getTerminated() != null
                                && !"StartError".equals(state.getTerminated().getReason()));
    }

    private static boolean isReady(Pod pod) {
        return readiness(pod)
                .filter(condition -> "True".equals(condition.getStatus()))
                .isPresent();
    }

    /** A kubelet calls a pod not ready from the moment it takes it on; a later time tells of something between. */
    private static boolean wasReady(Pod pod) {
        return readiness(pod)
                .filter(condition -> "True".equals(condition.getStatus())
                        || condition.getLastTransitionTime() != null
                                && pod.getStatus().getStartTime() != null
                                && Instant.parse(condition.getLastTransitionTime())
                                        .isAfter(Instant.parse(pod.getStatus().getStartTime())
                                                .plus(TAKING_ON)))
                .isPresent();
    }

    private static Optional<PodCondition> readiness(Pod pod) {
        return condition(pod, "Ready");
    }

    private static Optional<PodCondition> condition(Pod pod, String type) {
        List<PodCondition> conditions =
                pod.getStatus() == null ? List.of() : pod.getStatus().getConditions();
        return conditions.stream()
                .filter(condition -> type.equals(condition.getType()))
                .findFirst();
    }

    private static OptionalLong generation(String text) {
        try {
            return text == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(text));
        } catch (NumberFormatException e) {
            // Written by somebody else: touch it again.
            return OptionalLong.empty();
        }
    }

    private static Map<String, String> orEmpty(Map<String, String> map) {
        return map == null ? Map.of() : map;
    }
}
