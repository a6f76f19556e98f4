package io.ringrift.operator.status;

import io.ringrift.operator.api.PortsSpec;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.SecuritySpec;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.rollout.UnreachableMembers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Agents that answer the operator but hear no other agent, as without DNS, or in a namespace that denies egress by default. Pure. */
final class Isolation {
    /** Every new pod is alone for a moment. */
    private static final Duration JOINING = Duration.ofSeconds(15);

    private Isolation() {}

    /** What to do about it, in sentences that also hold for the first moment of an ordinary start; empty where any agent hears another. */
    static Optional<String> advice(ClusterObservation seen, PortsSpec ports) {
        return areAllIsolated(seen)
                ? Optional.of("No agent can reach another. If this persists, check that DNS works, and that no"
                        + " NetworkPolicy blocks DNS or traffic between these pods on TCP " + ports.http()
                        + " and " + ports.raft() + " and UDP " + ports.swim() + ".")
                : Optional.empty();
    }

    /** The way out of a deny that the operator cannot see, as a sentence; empty if the field would not help. */
    static Optional<String> hiddenDenyAdvice(RingRiftClusterSpec spec) {
        SecuritySpec security = spec.security();
        return spec.workloadRef() == null
                        && security.networkPolicy()
                        && !Boolean.FALSE.equals(security.openWorkloadPorts())
                ? Optional.of("If a policy of Cilium, Calico or an administrator denies ingress, set"
                        + " spec.security.openWorkloadPorts to false, and the operator admits the agents' traffic.")
                : Optional.empty();
    }

    /** Puts the cause before its symptoms, if some agents are isolated while the others hear each other. */
    static String explain(Facts facts, String symptoms) {
        ClusterObservation seen = facts.observation();
        List<String> isolated = seen.isolated().stream()
                .filter(member -> seen.isPresent(member)
                        && seen.pods().get(member).created().plus(JOINING).isBefore(facts.now()))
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

    private static boolean areAllIsolated(ClusterObservation seen) {
        int isolated = seen.isolated().size();
        return isolated > 0 && isolated == seen.reports().size();
    }
}
