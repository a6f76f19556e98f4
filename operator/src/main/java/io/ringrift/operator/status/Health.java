package io.ringrift.operator.status;

import io.fabric8.kubernetes.api.model.Condition;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.RingRiftPoolStatus;
import io.ringrift.operator.api.Summary;
import io.ringrift.operator.injection.UnknownStrategy;
import io.ringrift.operator.storage.VolumeReport;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The verdict on a cluster or pool for deployment tools, which read kstatus' conditions {@code Reconciling} and
 * {@code Stalled}, and for the column {@code ROLLOUT}. A deliberate wait is healthy, because it may outlast any timeout.
 * Pure.
 *
 * @param column differs from the state if a stage has failed or data is lost, and no release is to blame
 */
public record Health(State state, String reason, String message, State column) {
    private static final String RECONCILING = "Reconciling";
    static final String STALLED = "Stalled";

    /** Without it, the short jobs of a busy cluster would let a release pass before its first pod was tried. */
    private static final Duration SHORT_JOB = Duration.ofSeconds(15);

    /** A missing cluster, StatefulSet or invitation is not among them, because the same release may still bring it. */
    private static final Set<String> FAILURES = Set.of(
            "TemplateRefused",
            "ObjectRefused",
            "HasAgent",
            "OrdinalsNotFromZero",
            UnknownStrategy.REASON,
            VolumeReport.State.GROWTH_REFUSED.reason(),
            VolumeReport.State.CHANGE_REFUSED.reason(),
            "InvalidSpec",
            "WorkTypeTaken");

    /** A pool has the pods that it wants, and waits for a job or for the cluster's stage. */
    private static final Set<String> POOL_WAITS = Set.of("ScalingIn", "NoQueue", "QueueSuspended");

    /** The values of the column. */
    public enum State {
        COMPLETE("Complete"),
        SOAKING("Soaking"),
        VERIFYING("Verifying"),
        PAUSED("Paused"),
        WAITING("Waiting"),
        MOVING("Moving"),
        NOT_READY("NotReady"),
        FAILED("Failed"),
        /** Only a column, never a verdict on a release. */
        DATA_LOSS("DataLoss");

        final String word;

        State(String word) {
            this.word = word;
        }
    }

    /** What the conditions do not tell about the pods. */
    public enum Pods {
        /** None has to be replaced or removed. */
        CURRENT,
        /** A release needs no more: a pool has its minimum, or a cluster is scaled to zero. */
        ENOUGH,
        CHANGING,
        /** The rest waits for running jobs. */
        BUSY,
        /** The rest waits for a pause, a stage, a suspended state or the StatefulSet's owner. */
        HELD,
        /** Outdated pods hold the state in emptyDirs, and only a person can end that wait. */
        BLOCKED,
        /** One of the desired template is broken or refused, and none of it is ready. */
        BROKEN
    }

    public Health(State state, String reason, String message) {
        this(state, reason, message, state);
    }

    /**
     * @param status with all other conditions
     * @param outages the reasons of those conditions that are False only because the API server could not judge a request
     */
    static Health of(RingRiftClusterStatus status, Pods pods, Set<String> outages, Instant now) {
        return of(status.conditions(), pods, outages, status.rollout().pausedSince() != null, status.phase(), now);
    }

    /** @param status with all other conditions */
    public static Health of(RingRiftPoolStatus status, Pods pods, Instant now) {
        return of(status.conditions(), pods, Set.of(), pods == Pods.HELD, Phase.STABLE, now);
    }

    private static Health of(
            List<Condition> conditions, Pods pods, Set<String> outages, boolean paused, Phase phase, Instant now) {
        Condition rolledOut = find(conditions, RolledOutCondition.TYPE).orElseThrow();
        Optional<Condition> unready = unmet(conditions, ClusterConditions.READY);
        List<Condition> obstacles = Stream.of(
                        ClusterConditions.TEMPLATE_ACCEPTED,
                        ClusterConditions.WORKLOAD_ACCEPTED,
                        ClusterConditions.OBJECTS_APPLIED,
                        VolumeReport.CONDITION)
                .flatMap(type -> unmet(conditions, type).stream())
                .toList();
        Optional<Condition> failure = Stream.concat(Stream.of(rolledOut), obstacles.stream())
                .filter(unmet -> FAILURES.contains(unmet.getReason()) && !outages.contains(unmet.getReason()))
                .findFirst();
        if (failure.isPresent()) {
            return because(State.FAILED, failure.get());
        }
        if (pods == Pods.BROKEN) {
            return new Health(
                    State.FAILED, "PodsBroken", unready.orElse(rolledOut).getMessage());
        }
        if (pods == Pods.BLOCKED) {
            return new Health(
                    State.FAILED,
                    "PodsBlocked",
                    unmet(conditions, ClusterConditions.PODS_UPDATED)
                            .orElse(rolledOut)
                            .getMessage());
        }
        if (!obstacles.isEmpty()) {
            return because(unready.isPresent() ? State.NOT_READY : State.MOVING, obstacles.getFirst());
        }
        if (pods == Pods.ENOUGH && unready.isEmpty()) {
            return because("True".equals(rolledOut.getStatus()) ? State.COMPLETE : State.WAITING, rolledOut);
        }
        boolean moves = pods == Pods.CHANGING
                || (pods == Pods.BUSY && hasJustBegun(conditions, now))
                || phase == Phase.CANARY
                || phase == Phase.ROLLING_BACK;
        if (moves) {
            return because(State.MOVING, rolledOut);
        }
        if (unready.filter(why -> !POOL_WAITS.contains(why.getReason())).isPresent()) {
            return because(State.NOT_READY, unready.get());
        }
        if (paused) {
            return because(State.PAUSED, rolledOut);
        }
        if (pods != Pods.CURRENT || unready.isPresent() || ClusterHealth.ROLLOUT_FAILED.equals(rolledOut.getReason())) {
            return because(State.WAITING, rolledOut);
        }
        State state = switch (phase) {
            case SOAKING -> State.SOAKING;
            case VERIFYING -> State.VERIFYING;
            default -> "True".equals(rolledOut.getStatus()) ? State.COMPLETE : State.MOVING;
        };
        return because(state, rolledOut);
    }

    /** @param recorded the resource with the status before this one */
    public RingRiftClusterStatus addTo(RingRiftClusterStatus status, RingRiftCluster recorded, Instant now) {
        var added = new Conditions(
                recorded.knownStatus().conditions(), recorded.getMetadata().getGeneration(), now);
        Summary summary = Objects.requireNonNullElse(status.summary(), Summary.EMPTY);
        return status.withConditions(addTo(status.conditions(), added)).withSummary(summary.withRollout(column.word));
    }

    /** @param recorded the conditions of the stored status */
    public RingRiftPoolStatus addTo(RingRiftPoolStatus status, List<Condition> recorded, long generation, Instant now) {
        return status.withConditions(addTo(status.conditions(), new Conditions(recorded, generation, now)))
                .withRollout(state.word);
    }

    /** Neither is ever False, because the plugin shows a condition that is False as a problem. */
    private List<Condition> addTo(List<Condition> others, Conditions added) {
        switch (state) {
            case FAILED -> added.put(STALLED, true, reason, message);
            case MOVING, NOT_READY -> added.put(RECONCILING, true, reason, message);
            default -> {}
        }
        return Stream.concat(
                        others.stream()
                                .filter(other -> !Set.of(STALLED, RECONCILING).contains(other.getType())),
                        added.list().stream())
                .toList();
    }

    private static boolean hasJustBegun(List<Condition> conditions, Instant now) {
        return unmet(conditions, ClusterConditions.PODS_UPDATED)
                .filter(roll -> "Rolling".equals(roll.getReason()))
                .filter(roll ->
                        now.isBefore(Instant.parse(roll.getLastTransitionTime()).plus(SHORT_JOB)))
                .isPresent();
    }

    private static Health because(State state, Condition cause) {
        return new Health(state, cause.getReason(), cause.getMessage());
    }

    static Optional<Condition> unmet(List<Condition> conditions, String type) {
        return find(conditions, type).filter(condition -> "False".equals(condition.getStatus()));
    }

    static Optional<Condition> find(List<Condition> conditions, String type) {
        return conditions.stream()
                .filter(condition -> type.equals(condition.getType()))
                .findFirst();
    }
}
