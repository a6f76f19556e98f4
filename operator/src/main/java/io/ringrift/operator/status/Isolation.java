package io.ringrift.operator.status;

import io.ringrift.operator.api.PortsSpec;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.SecuritySpec;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.rollout.UnreachableMembers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Agents that hear no other agent, as without DNS, or behind a network policy. Pure. */
final class Isolation {
    /** Every new pod is alone for a moment. */
    private static final Duration JOINING = Duration.ofSeconds(15);

    /** Covers a slow start, and the first poll after it. */
    private static final Duration STARTING = Duration.ofSeconds(45);

    static final String REASON = "AgentsIsolated";

    private Isolation() {}

    /** Describes agents that have run for too long without finding each other, which keeps their pods unready. */
    static Optional<String> lasting(Facts facts) {
        RingRiftClusterSpec spec = facts.cluster().getSpec();
        return facts.observation()
                .unjoinedSince()
                .filter(since -> since.plus(STARTING).isBefore(facts.now()))
                .map(_ -> "The agents run, but none is known to reach another, so their pods are not ready."
                        + " A NetworkPolicy, or a policy of your network plugin, is a likely cause. "
                        + whatToOpen(spec.ports())
                        + (spec.workloadRef() == null
                                ? hiddenDenyAdvice(spec)
                                        .map(advice -> " " + advice)
                                        .orElse("")
                                : ""));
    }

    private static String whatToOpen(PortsSpec ports) {
        return "Allow " + agentPorts(ports) + " between the pods as ingress and egress, egress to DNS, and TCP "
                + ports.http() + " from the operator.";
    }

    private static String agentPorts(PortsSpec ports) {
        return "TCP " + ports.http() + " and " + ports.raft() + " and UDP " + ports.swim();
    }

    /** What to do about it, in sentences that also hold for the first moment of an ordinary start; empty where any agent hears another. */
    static Optional<String> advice(ClusterObservation seen, PortsSpec ports) {
        return areAllIsolated(seen)
                ? Optional.of("No agent can reach another. If this persists, check that DNS works, and that no"
                        + " NetworkPolicy blocks DNS or traffic between these pods on " + agentPorts(ports) + ".")
                : Optional.empty();
    }

    /** The way out of a deny that the operator cannot see, as a sentence; empty if none is known. */
    static Optional<String> hiddenDenyAdvice(RingRiftClusterSpec spec) {
        SecuritySpec security = spec.security();
        if (spec.workloadRef() != null) {
            return Optional.of("A network policy is a likely cause. " + whatToOpen(spec.ports()));
        }
        return security.networkPolicy() && !Boolean.FALSE.equals(security.openWorkloadPorts())
                ? Optional.of("If a policy of Cilium, Calico or an administrator denies ingress, set"
                        + " spec.security.openWorkloadPorts to false, and the operator admits the agents' traffic.")
                : Optional.empty();
    }

    /** Puts the cause before its symptoms, if some agents are isolated while the others hear each other. */
    static String explain(Facts facts, String symptoms) {
        ClusterObservation seen = facts.observation();
        List<String> isolated = seen.isolated().stream()
                .filter(member ->
                        seen.isPresent(member) && hadTimeToJoin(seen.pods().get(member), facts.now()))
                .toList();
        if (isolated.isEmpty() || areAllIsolated(seen)) {
            return symptoms;
        }
        return UnreachableMembers.names(isolated)
                + " cannot reach any other agent. If this persists, check DNS, by which"
                + " a new pod finds the others, and then TCP "
                + facts.cluster().getSpec().ports().http()
                + " between the pods. " + symptoms;
    }

    /** A pod may wait long for its volume or its image, so the time counts from its agent's start. */
    private static boolean hadTimeToJoin(PodObservation pod, Instant now) {
        return pod.unreadyAgentStart().orElse(pod.created()).plus(JOINING).isBefore(now);
    }

    private static boolean areAllIsolated(ClusterObservation seen) {
        int isolated = seen.isolated().size();
        return isolated > 0 && isolated == seen.reports().size();
    }
}
