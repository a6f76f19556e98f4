package io.ringrift.operator.status;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.podupdate.RollProgress;
import io.ringrift.operator.rollout.Assignment;
import io.ringrift.operator.rollout.Decision;
import io.ringrift.operator.rollout.RolloutRecord;
import io.ringrift.operator.rollout.RolloutState;
import io.ringrift.operator.rollout.Setting;
import io.ringrift.operator.rollout.soak.SoakLedger;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Builds the inputs of a status report, and reads its result. */
final class Statuses {
    static final List<String> VOTERS = List.of("demo-0", "demo-1", "demo-2");
    static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    static final Instant LATER = NOW.plusSeconds(600);

    private Statuses() {}

    static PodObservation waiting(String yaml) {
        return PodObservation.of(
                Serialization.unmarshal("metadata: {name: p, creationTimestamp: '" + NOW + "'}\n" + yaml, Pod.class));
    }

    static RingRiftClusterStatus report(RingRiftCluster cluster, ClusterObservation seen, Instant now) {
        return report(cluster, seen, now, rest(0, 1));
    }

    static RingRiftClusterStatus report(RingRiftCluster cluster, ClusterObservation seen, Instant now, Decision rest) {
        return StatusReport.of(facts(cluster, seen, rest, now));
    }

    static Facts facts(RingRiftCluster cluster, ClusterObservation seen, Decision decision) {
        return facts(cluster, seen, decision, NOW);
    }

    private static Facts facts(RingRiftCluster cluster, ClusterObservation seen, Decision decision, Instant now) {
        return new Facts(
                cluster,
                seen,
                decision,
                RolloutRecord.write(decision, null, NOW),
                "agent:1",
                List.of(),
                List.of(),
                RollProgress.NONE,
                Optional.empty(),
                Optional.empty(),
                now);
    }

    /** Nothing is under way. */
    static Decision rest(int stage, long generation) {
        return decision(
                stage,
                new Assignment(setting(stage), generation, Set.of(), setting(stage), generation),
                Phase.STABLE,
                "");
    }

    static Setting setting(int stage) {
        return new Setting(stage, false, VOTERS);
    }

    static Decision decision(int stage, Assignment assignment, Phase phase, String message) {
        RolloutState state = new RolloutState(
                stage,
                stage,
                assignment.nextGeneration(),
                "d",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                VOTERS,
                Optional.empty(),
                Map.of(),
                SoakLedger.EMPTY,
                false);
        return new Decision(state, assignment, phase, 3, message, List.of(), List.of(), false, Optional.empty(), false);
    }

    static RingRiftCluster cluster(String spec, RingRiftClusterStatus status) {
        RingRiftCluster cluster = Serialization.unmarshal(
                "apiVersion: ringrift.io/v1alpha1\nkind: RingRiftCluster\nmetadata: {name: demo, namespace: n, generation: 3}\nspec: "
                        + spec,
                RingRiftCluster.class);
        cluster.setStatus(status);
        return cluster;
    }

    static Condition condition(RingRiftClusterStatus status, String type) {
        return status.conditions().stream()
                .filter(condition -> condition.getType().equals(type))
                .findFirst()
                .orElseThrow();
    }
}
