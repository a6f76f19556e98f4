package io.ringrift.agent.api.state;

import io.ringrift.agent.state.model.QueueAnswers.Obstacle;
import io.ringrift.agent.state.model.TypeCounts;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.room.WaitReason;
import io.ringrift.agent.state.timeline.Attempt;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Why a work item is pending, or its result waits at its worker.
 *
 * @param token for programs
 * @param message for people
 */
record PendingReason(String token, String message) {
    private static final String UNCOLLECTED = "uncollected";

    /** Whether only the counts of its type can tell the reason. */
    static boolean needsType(WorkItem item) {
        return item.status() == WorkItem.Status.PENDING && item.isReady();
    }

    /**
     * Empty if the item is not pending, or if the counts of its type would be needed and are not among these.
     *
     * @param obstacles by id
     */
    static Optional<PendingReason> of(WorkItem item, Map<String, TypeCounts> types, Map<String, Obstacle> obstacles) {
        if (item.timeline().reading().waitsAtWorker()) {
            return Optional.of(new PendingReason(UNCOLLECTED, "its result " + WaitReason.of(item)));
        }
        if (needsType(item)) {
            return Optional.ofNullable(types.get(item.type()))
                    .map(type -> ofType(item, type, Optional.ofNullable(obstacles.get(item.id()))));
        }
        return item.status() == WorkItem.Status.PENDING ? Optional.of(ofItem(item)) : Optional.empty();
    }

    private static PendingReason ofItem(WorkItem item) {
        List<String> others = item.lease().dependsOn();
        if (!others.isEmpty()) {
            String more = others.size() > 1 ? " and " + (others.size() - 1) + " more" : "";
            return new PendingReason("dependencies", "waits for work " + others.getFirst() + more);
        }
        Instant start = Instant.ofEpochMilli(item.lease().notBeforeMillis());
        Optional<Attempt> postponed = item.timeline()
                .last()
                .filter(last -> last.outcome() == Attempt.Outcome.POSTPONED && last.number() == item.attempt());
        if (postponed.isPresent()) {
            String why = postponed.get().error();
            return new PendingReason("postponed", "postponed until " + start + (why.isEmpty() ? "" : ": " + why));
        }
        return item.attempts() > 0
                ? new PendingReason("retry_pause", "attempt " + item.attempts() + " failed; the next is at " + start)
                : new PendingReason("not_before", "starts at " + start);
    }

    private static PendingReason ofType(WorkItem item, TypeCounts type, Optional<Obstacle> obstacle) {
        if (type.rule().paused()) {
            return new PendingReason("paused", "the type " + type.type() + " is paused");
        }
        if (type.rule().allows(type.held()) == 0) {
            return new PendingReason(
                    "limit",
                    "the type " + type.type() + " is at its limit of "
                            + type.rule().limit().orElseThrow());
        }
        if (obstacle.isPresent()) {
            return ofObstacle(obstacle.get(), item);
        }
        // A worker that asked for this type would have been given the item.
        return type.held() > 0
                ? new PendingReason("busy", "all workers of the type " + type.type() + " are busy")
                : new PendingReason("no_worker", "no free worker takes the type " + type.type());
    }

    private static PendingReason ofObstacle(Obstacle obstacle, WorkItem item) {
        String type = item.type();
        return switch (obstacle) {
            case UNCOLLECTED -> new PendingReason(UNCOLLECTED, WaitReason.of(item));
            case STOPPING ->
                new PendingReason(
                        "limit", "the type " + type + " is at its limit until jobs that timed out have stopped");
            case RESTING -> new PendingReason("resting", "workers of the type " + type + " are resting after failures");
        };
    }
}
