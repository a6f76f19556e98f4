package io.ringrift.operator.disruption;

import io.fabric8.kubernetes.api.model.Pod;
import io.ringrift.operator.api.Durations;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.StopStatus;
import io.ringrift.operator.api.WorkStatus;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Ordinals;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.rollout.UnreachableMembers;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Takes a cluster to zero replicas and back. A stop is a scale-in down to the voters, which then end together, so that
 * Raft's group stays as it is. Pure.
 *
 * @param complete every agent has been asked once
 * @param poolPods the pods of the cluster's pools, while it is stopping
 */
public record StopPlanner(DisruptionView view, boolean complete, List<Pod> poolPods) {

    /** A pod that is still there so long after its grace period is on a dead node. */
    private static final Duration OVERDUE = Duration.ofSeconds(30);

    /** Returns what to record; empty if the cluster runs. */
    public Optional<StopStatus> next() {
        if (view.model().stopped()) {
            return whileStopped();
        }
        if (view.cluster().wantsStop()) {
            return Optional.of(stopping());
        }
        if (view.status().hasStopPhase(StopStatus.STOPPED)) {
            return start();
        }
        return view.status().hasStopPhase(StopStatus.STARTING) && !hasStarted() ? recorded() : Optional.empty();
    }

    /** Whether the state was given up, and has ended with the pods. */
    public static boolean hasDiscardedState(ClusterModel model, RingRiftClusterStatus status) {
        return model.stopped()
                && status.stop() != null
                && Boolean.TRUE.equals(status.stop().stateGivenUp());
    }

    private Optional<StopStatus> whileStopped() {
        Boolean givenUp = recorded().map(StopStatus::stateGivenUp).orElse(null);
        if (view.cluster().wantsStop() || !view.ownsWorkload()) {
            return Optional.of(new StopStatus(StopStatus.STOPPED, requested(), null, givenUp));
        }
        // New pods that met one last disk of the old group would take that for a lost majority.
        return awaited(view.pods().stream().filter(pod -> PodObservation.of(pod).dataInEmptyDir()))
                .map(pods -> new StopStatus(
                        StopStatus.STOPPED, requested(), "the new pods start after the end of " + pods, givenUp))
                .or(this::start);
    }

    /** A cluster that has never run starts like any new one. */
    private Optional<StopStatus> start() {
        return view.status().stage() == null
                ? Optional.empty()
                : Optional.of(new StopStatus(StopStatus.STARTING, now(), null, null));
    }

    private boolean hasStarted() {
        ClusterObservation seen = view.seen();
        Instant deadline = Instant.parse(view.status().stop().since())
                .plus(Durations.parse(view.model().spec().rollout().progressDeadline()));
        boolean healthy = complete
                && !view.decision().awaitsAgents()
                && seen.stranded().containsAll(seen.absent().keySet());
        // The owner of an adopted StatefulSet may have left out a voter, which only the roll-out can repair.
        return healthy || !view.now().isBefore(deadline) || !seen.members().containsAll(voters());
    }

    private StopStatus stopping() {
        if (!complete) {
            return view.status().hasStopPhase(StopStatus.BLOCKED)
                    ? view.status().stop()
                    : waiting(Optional.empty());
        }
        if (view.status().knownDrills().running().isPresent()) {
            return waiting(Optional.of("the cluster stops after its drill"));
        }
        List<String> atRisk = copiesAtRisk();
        if (!atRisk.isEmpty() && !view.model().ephemeralState()) {
            return new StopStatus(StopStatus.BLOCKED, requested(), advice(atRisk), null);
        }
        DrainView work = view.withStatus(view.status().withStop(null)).drains(view.roll());
        if (!isDrained(work)) {
            return waiting(Optional.empty());
        }
        // No pool would remove an orphan.
        Stream<Pod> owned = poolPods.stream()
                .filter(pod -> !pod.getMetadata().getOwnerReferences().isEmpty());
        Optional<String> workers = awaited(Stream.concat(owned, busyAboveVoters(work)));
        return workers.isPresent()
                ? waiting(workers.map(pods -> "the voters keep the queue running for " + pods))
                : new StopStatus(StopStatus.STOPPED, requested(), null, atRisk.isEmpty() ? null : true);
    }

    /** No pod is drained while the StatefulSet is being recreated. */
    private boolean isDrained(DrainView work) {
        return view.model().existing().isPresent()
                && DrainPlanner.plan(work).status().map(WorkStatus::members).orElse(0) == 0;
    }

    /** An interrupted job gives its item back while its pod ends. */
    private Stream<Pod> busyAboveVoters(DrainView work) {
        return view.pods().stream().filter(pod -> {
            String name = pod.getMetadata().getName();
            return work.queue().heldBy(name).isPresent()
                    && Ordinals.replicasFor(List.of(name)) > Ordinals.replicasFor(voters());
        });
    }

    private List<String> copiesAtRisk() {
        ClusterObservation seen = view.seen();
        // Only a leader can tell that the state is empty, and a silent agent may be that leader.
        boolean unknown =
                view.roll().raft() && !seen.stateIsEmpty() && !seen.silent().isEmpty();
        return view.status().holdsState() || unknown
                ? seen.withDataInEmptyDir().stream().filter(voters()::contains).toList()
                : List.of();
    }

    private String advice(List<String> atRisk) {
        List<String> steps = new ArrayList<>();
        if (!view.roll().raft()) {
            steps.add("bring the queue back at stage 3 or 4");
        }
        if (voters().size() == 1) {
            steps.add("raise spec.replicas and the voters to 3");
        }
        steps.add(view.model().spec().storage() == null ? "add spec.storage" : "wait until they have their volumes");
        return "the voters stay, because the replicated state is in the emptyDirs of "
                + UnreachableMembers.names(atRisk) + ". To keep it, " + String.join(", then ", steps)
                + (view.model().spec().persistsState() ? "" : ". To give it up, set spec.ephemeralState to true");
    }

    /** Names those of the pods that may still run. */
    private Optional<String> awaited(Stream<Pod> pods) {
        List<String> names = pods.map(PodObservation::of)
                .filter(pod -> pod.endsBy()
                        .map(end -> view.now().isBefore(end.plus(OVERDUE)))
                        .orElse(true))
                .map(PodObservation::name)
                .sorted()
                .toList();
        return names.isEmpty() ? Optional.empty() : Optional.of(UnreachableMembers.names(names));
    }

    private StopStatus waiting(Optional<String> reason) {
        return new StopStatus(StopStatus.STOPPING, requested(), reason.orElse(null), null);
    }

    private String requested() {
        return recorded()
                .filter(stop -> !StopStatus.STARTING.equals(stop.phase()))
                .map(StopStatus::since)
                .orElseGet(this::now);
    }

    private List<String> voters() {
        return view.decision().state().possibleVoters();
    }

    private Optional<StopStatus> recorded() {
        return Optional.ofNullable(view.status().stop());
    }

    private String now() {
        return view.now().truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
