package io.ringrift.operator.drill;

import io.ringrift.operator.api.Durations;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.rollout.Decision;
import io.ringrift.operator.rollout.Gate;
import io.ringrift.operator.rollout.HookVerdict;
import io.ringrift.operator.rollout.UnreachableMembers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Everything that a drill is decided from.
 *
 * @param decision what the roll-out has just decided, given the drill that is recorded in the resource
 * @param complete every agent has been asked once; false only in an operator that has just started
 * @param verdict the last answer of the resource's gate hook; empty if it has none
 * @param restarts how often each member's agent has restarted in its pod
 */
public record DrillView(
        RingRiftCluster cluster,
        Decision decision,
        ClusterObservation seen,
        boolean complete,
        Optional<HookVerdict> verdict,
        ProbeResults probes,
        Map<String, Integer> restarts,
        String agentImage,
        Instant now) {

    RingRiftClusterSpec spec() {
        return cluster.getSpec();
    }

    /** Whether Raft decides at that stage, so that there are keys, work and locks. */
    boolean hasQueue(int stage) {
        return spec().modesAt(stage).raftDecides();
    }

    /** Whether the cluster rests at that stage. */
    boolean isAt(int stage) {
        return decision.state().stage() == stage && decision.state().move().isEmpty();
    }

    boolean holds(Gate.Name name) {
        return decision.gates().stream().anyMatch(gate -> gate.name() == name && gate.verdict() == Gate.Verdict.PASS);
    }

    /** The evidence of the first gate that does not hold. */
    Optional<String> failingGate() {
        return decision.gates().stream()
                .filter(gate -> gate.verdict() != Gate.Verdict.PASS)
                .map(Gate::evidence)
                .findFirst();
    }

    /** Why the cluster is not healthy. Unlike the gates, this also misses a member that cannot be reached. */
    Optional<String> trouble() {
        List<String> missing = seen.members().stream()
                .filter(member -> seen.report(member).isEmpty()
                        || !seen.pods().get(member).ready())
                .toList();
        return missing.isEmpty()
                ? failingGate()
                : Optional.of("no ready pod with an agent that answers: " + UnreachableMembers.names(missing));
    }

    long epoch() {
        return seen.leadership()
                .map(ClusterObservation.ObservedLeadership::epoch)
                .orElse(0L);
    }

    Duration deadline() {
        return Durations.parse(spec().rollout().progressDeadline());
    }

    boolean hasElapsed(Duration time, String since) {
        return !now.isBefore(Instant.parse(since).plus(time));
    }
}
