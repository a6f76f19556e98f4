package io.ringrift.operator.pool;

import io.fabric8.kubernetes.api.model.Condition;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.api.RingRiftPoolSpec;
import io.ringrift.operator.api.RingRiftPoolStatus;
import io.ringrift.operator.status.Health;
import io.ringrift.operator.status.Health.Pods;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Sums up a pool's pods for its {@link Health}. Pure. */
final class PoolHealth {
    private PoolHealth() {}

    static RingRiftPoolStatus addTo(
            RingRiftPoolStatus status, RingRiftPoolStatus before, RingRiftPool pool, Pods pods, Instant now) {
        return Health.of(status, pods, now)
                .addTo(status, before.conditions(), pool.getMetadata().getGeneration(), now);
    }

    static Pods pods(PoolReport report, RingRiftPoolStatus before) {
        if (isBroken(report)) {
            return Pods.BROKEN;
        }
        boolean enough = isReadyAtMin(report, before);
        if (!enough
                && (report.created() > 0
                        || PoolReport.count(report.pods(), PoolPod::isReady)
                                < report.plan().desired())) {
            return Pods.CHANGING;
        }
        if (current(report).size() == PoolReport.count(report.pods(), pod -> true)) {
            return enough ? Pods.ENOUGH : Pods.CURRENT;
        }
        if (report.goal().paused()) {
            return Pods.HELD;
        }
        return report.plan().draining().isEmpty() || !report.removed().isEmpty() ? Pods.CHANGING : Pods.BUSY;
    }

    /** Whether {@code scaling.readyAtMin} is set and fulfilled. A full quota only limits the pods above the minimum. */
    static boolean isReadyAtMin(PoolReport report, RingRiftPoolStatus before) {
        boolean wanted = Optional.ofNullable(report.pool().getSpec())
                .map(RingRiftPoolSpec::scaling)
                .map(RingRiftPoolSpec.Scaling::readyAtMin)
                .orElse(false);
        return wanted
                && report.goal().closingSince().isEmpty()
                && report.problem().map(PoolHealth::isFullQuota).orElse(true)
                && PoolReport.count(report.pods(), PoolPod::isReady)
                        >= report.goal().sizing().min()
                && !isBroken(report)
                && (wasReleased(report, before) || !isTryingTemplate(report));
    }

    /** Once its release has passed, a pool stays ready while it grows from zero. */
    private static boolean wasReleased(PoolReport report, RingRiftPoolStatus before) {
        return report.pool().getMetadata().getGeneration().equals(before.observedGeneration())
                && before.conditions().stream()
                        .filter(condition -> "True".equals(condition.getStatus()))
                        .map(Condition::getType)
                        .toList()
                        .containsAll(List.of(PoolConditions.READY, PoolConditions.PODS_UPDATED));
    }

    /** Whether a first pod is about to show if the template works. One that finds no node may never do so. */
    private static boolean isTryingTemplate(PoolReport report) {
        List<PoolPod> current = current(report);
        if (current.isEmpty()) {
            return report.plan().desired() > PoolReport.count(report.pods(), pod -> true)
                    && report.problem().isEmpty();
        }
        return current.stream().noneMatch(PoolPod::isReady)
                && current.stream()
                        .anyMatch(pod -> pod.state() != PoolPod.State.UNSCHEDULED
                                || pod.trouble().isEmpty());
    }

    private static boolean isBroken(PoolReport report) {
        List<PoolPod> current = current(report);
        boolean broken = current.stream()
                .flatMap(pod -> pod.details().brokenFrom().stream())
                .anyMatch(report.now()::isAfter);
        return (broken && current.stream().noneMatch(PoolPod::isReady)) || (current.isEmpty() && isRefused(report));
    }

    private static List<PoolPod> current(PoolReport report) {
        return report.pods().stream()
                .filter(pod ->
                        pod.counts() && pod.template().equals(report.goal().template()))
                .toList();
    }

    private static boolean isFullQuota(Reason problem) {
        return problem.message().contains("exceeded quota");
    }

    private static boolean isRefused(PoolReport report) {
        // A full quota is normal while earlier pods make way, and for a pool that grows from zero with its queue.
        boolean needsRoom = report.pods().isEmpty()
                ? report.goal().sizing().min() > 0
                : report.goal().paused();
        return report.problem()
                .filter(problem -> problem.reason().equals("PodsRefused") && !problem.outage())
                .filter(problem -> needsRoom || !isFullQuota(problem))
                .isPresent();
    }
}
