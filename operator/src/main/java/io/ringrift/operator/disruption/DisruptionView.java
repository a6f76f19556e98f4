package io.ringrift.operator.disruption;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.WorkStatus;
import io.ringrift.operator.injection.ForeignWorkload;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.node.NodeState;
import io.ringrift.operator.node.NodeView;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.podupdate.DeadNodes;
import io.ringrift.operator.podupdate.Majorities;
import io.ringrift.operator.podupdate.MisplacedVoter;
import io.ringrift.operator.podupdate.RollMemory;
import io.ringrift.operator.podupdate.RollView;
import io.ringrift.operator.podupdate.Standings;
import io.ringrift.operator.rollout.AgentVersions;
import io.ringrift.operator.rollout.Decision;
import io.ringrift.operator.rollout.io.RolloutAnnotation;
import io.ringrift.operator.suspension.StateCopies;
import io.ringrift.operator.suspension.SuspendedQueue;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Everything that decides which pods may go.
 *
 * @param status with the suspension that has just been decided
 * @param pods all that carry the cluster's label
 * @param adopted the workload that the resource refers to, if it does
 * @param estimated the accepted spec is unknown, so no pod may get another template or image
 * @param queue as the agents last told it
 * @param mountsExist the Secrets and the ConfigMap that an agent needs are stored
 * @param configStale the ConfigMap could not be written, so a new pod might lead under an epoch that was used
 */
@RecordBuilder
public record DisruptionView(
        RingRiftCluster cluster,
        RingRiftClusterStatus status,
        ClusterModel model,
        Decision decision,
        ClusterObservation seen,
        List<Pod> pods,
        Optional<StatefulSet> adopted,
        boolean estimated,
        QueueObservation queue,
        NodeView nodes,
        RollMemory memory,
        Optional<MisplacedVoter> misplaced,
        Optional<Standings> standings,
        boolean mountsExist,
        boolean configStale,
        Instant now)
        implements DisruptionViewBuilder.With {
    boolean ownsWorkload() {
        return model.spec().workloadRef() == null;
    }

    /** An adopted workload's pods are compared with the wanted agent, because its template may be held back. */
    RollView roll() {
        Optional<StatefulSet> template =
                ownsWorkload() ? model.existing() : invited().map(set -> ForeignWorkload.withAgent(model, set));
        RollView roll = RollView.of(
                model, template, pods.stream(), seen, decision.assignment().decidingStage(), pause());
        return memory.appliedTo(roll.with()
                .electors(keepsVoters(roll) ? Set.copyOf(decision.state().voters()) : roll.electors())
                .paused(estimated || decision.isPaused())
                .kept(StateCopies.kept(cluster, status, seen))
                .majorities(Majorities.of(model, decision, seen, pods, now))
                .dead(ownsWorkload() ? DeadNodes.of(model, pods, seen, nodes) : DeadNodes.NONE)
                .misplaced(misplaced)
                .standings(standings)
                .build());
    }

    /** A change of voters waits for newer agents, so the roll that brings them must not wait for that change. */
    private boolean keepsVoters(RollView roll) {
        return roll.raft()
                && decision.state().move().isEmpty()
                && new AgentVersions(seen.reports()).tooOld().isPresent();
    }

    Optional<StatefulSet> invited() {
        return ForeignWorkload.state(cluster, adopted)
                .filter(ForeignWorkload.State.Invited.class::isInstance)
                .flatMap(any -> adopted);
    }

    private Optional<String> pause() {
        if (estimated) {
            return Optional.of("waiting for a valid spec");
        }
        if (decision.isPaused()) {
            return Optional.of("paused by the annotation " + RolloutAnnotation.NAME);
        }
        return Optional.of("waiting for the stage change to finish")
                .filter(any -> decision.phase().isJudged());
    }

    DrainView drains(RollView roll) {
        WorkStatus recorded = Objects.requireNonNullElse(status.work(), new WorkStatus(null, null));
        Set<String> begun = recorded.draining().stream()
                .filter(pod -> DrainingPod.NODE_DRAIN.equals(pod.reason()))
                .map(DrainingPod::uid)
                .collect(Collectors.toSet());
        List<PodObservation> live = pods.stream().map(PodObservation::of).toList();
        Map<String, NodeState> toVacate = new HashMap<>();
        if (model.spec().knownWork().holdsDrains()) {
            live.forEach(pod ->
                    toVacate.put(pod.name(), nodes.stateFor(pod.node(), pod.created(), begun.contains(pod.uid()))));
            toVacate.values().removeIf(NodeState.SCHEDULABLE::equals);
        }
        Map<String, Instant> created =
                live.stream().collect(Collectors.toMap(PodObservation::name, PodObservation::created));
        return new DrainView(
                roll,
                ScaleIn.staying(cluster, status),
                live.stream().map(PodObservation::uid).collect(Collectors.toSet()),
                model.spec().knownWork().patience(),
                SuspendedQueue.orElse(status, created, () -> roll.raft() ? queue : new QueueObservation.Off()),
                recorded,
                memory.stalled(),
                toVacate,
                now);
    }
}
