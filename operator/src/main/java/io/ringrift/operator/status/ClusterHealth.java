package io.ringrift.operator.status;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ManagedFieldsEntry;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.api.HistoryEntry;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.api.Summary;
import io.ringrift.operator.api.SuspensionStatus;
import io.ringrift.operator.kube.ObjectApplier;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.status.Health.Pods;
import io.ringrift.operator.status.Health.State;
import io.ringrift.operator.storage.VolumeReport;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which of a cluster's troubles fail the current release. A failed stage stands until a retry succeeds, and must
 * not make Helm undo the fix that is released meanwhile. Pure.
 *
 * @param recorded the resource with the status before this one
 * @param status with all other conditions
 * @param adopted the StatefulSet of {@code workloadRef}
 */
public record ClusterHealth(
        RingRiftCluster recorded, RingRiftClusterStatus status, Optional<StatefulSet> adopted, Instant now) {

    static final String ROLLOUT_FAILED = "RolloutFailed";

    /** The default timeout of Helm and Flux. A release that was waiting has had its verdict by then. */
    private static final Duration RELEASE_TIMEOUT = Duration.ofMinutes(5);

    public Health judge(Pods pods, List<Obstacle> obstacles, VolumeReport volumes) {
        // If a release that lowers the stage fails, Helm raises the stage again.
        Pods judged = pods == Pods.BLOCKED && lowersStage() ? Pods.HELD : pods;
        Health health = Health.of(status, judged, outages(obstacles, volumes), now);
        Optional<String> failure = stageFailure();
        if (health.state() == State.FAILED) {
            return health;
        }
        if (failure.isEmpty()) {
            return StatusReport.is(status.conditions(), DataLossCondition.TYPE)
                    ? new Health(health.state(), health.reason(), health.message(), State.DATA_LOSS)
                    : health;
        }
        return failedAt()
                        .filter(time -> isRecent(time) && !adoptedChangedAfter(time))
                        .isPresent()
                ? new Health(State.FAILED, ROLLOUT_FAILED, failure.get())
                : new Health(health.state(), health.reason(), health.message(), State.FAILED);
    }

    /** Returns when a failed stage stops failing releases, or blocked pods begin to, which no event tells. */
    public static Optional<Duration> recheck(RingRiftClusterStatus reported, Instant now) {
        return Stream.concat(stalledByStage(reported).map(ClusterHealth::since).stream(), loweredAt(reported))
                .map(time -> Duration.between(now, time.plus(RELEASE_TIMEOUT)))
                .filter(Duration::isPositive)
                .min(Comparator.naturalOrder());
    }

    /** RolledOut names the failure neither during the rollback nor during a retry. */
    private Optional<String> stageFailure() {
        return Health.unmet(status.conditions(), RolledOutCondition.TYPE)
                .filter(rolledOut -> ROLLOUT_FAILED.equals(rolledOut.getReason()))
                .map(Condition::getMessage)
                .or(() -> Optional.ofNullable(status.rollout().failure()).map(ClusterConditions::sentence));
    }

    /** Empty for an abort, which is deliberate, and if the resource has been edited since. */
    private Optional<Instant> failedAt() {
        RolloutStatus rollout = status.rollout();
        Long generation = recorded.getMetadata().getGeneration();
        if (rollout.failure() != null) {
            return Optional.ofNullable(rollout.failedSince())
                    .filter(any -> generation.equals(rollout.failedGeneration()))
                    .map(Instant::parse);
        }
        // Without an automatic rollback no failure is recorded, so the status before tells whether this one is new.
        RingRiftClusterStatus before = recorded.knownStatus();
        boolean known = State.FAILED.word.equals(
                Objects.requireNonNullElse(before.summary(), Summary.EMPTY).rollout());
        return known
                ? stalledByStage(before)
                        .filter(stalled -> generation.equals(stalled.getObservedGeneration()))
                        .map(ClusterHealth::since)
                : Optional.of(now);
    }

    /** A release of the adopted StatefulSet leaves the resource's generation as it is. */
    private boolean adoptedChangedAfter(Instant time) {
        return adopted.stream()
                .flatMap(workload -> workload.getMetadata().getManagedFields().stream())
                .filter(entry -> !"status".equals(entry.getSubresource())
                        && !ObjectApplier.FIELD_MANAGER.equals(entry.getManager()))
                .map(ManagedFieldsEntry::getTime)
                .anyMatch(changed -> changed != null && Instant.parse(changed).isAfter(time));
    }

    private boolean lowersStage() {
        return status.phase() == Phase.ROLLING_BACK || loweredAt(status).anyMatch(this::isRecent);
    }

    /** A mode that switches Raft off is a rollback too, but leaves no entry in the history. */
    private static Stream<Instant> loweredAt(RingRiftClusterStatus status) {
        Stream<String> lowered = status.history().stream()
                .limit(1)
                .filter(last -> last.from() != null && last.stage() < last.from())
                .map(HistoryEntry::finished);
        return Stream.concat(lowered, Stream.ofNullable(status.suspension()).map(SuspensionStatus::since))
                .map(Instant::parse);
    }

    private boolean isRecent(Instant time) {
        return now.isBefore(time.plus(RELEASE_TIMEOUT));
    }

    private static Set<String> outages(List<Obstacle> obstacles, VolumeReport volumes) {
        Set<String> reasons = new HashSet<>();
        obstacles.stream()
                .filter(Obstacle::outage)
                .forEach(outage -> reasons.add(outage.isWorkload() ? "TemplateRefused" : "ObjectRefused"));
        if (volumes.outage()) {
            reasons.add(volumes.state().reason());
        }
        return reasons;
    }

    private static Optional<Condition> stalledByStage(RingRiftClusterStatus status) {
        return Health.find(status.conditions(), Health.STALLED)
                .filter(stalled -> ROLLOUT_FAILED.equals(stalled.getReason()));
    }

    private static Instant since(Condition condition) {
        return Instant.parse(condition.getLastTransitionTime());
    }
}
