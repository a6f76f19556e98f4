package io.ringrift.agent.api.state;

import io.ringrift.agent.state.model.TypeCounts;
import io.ringrift.agent.state.model.WorkItem;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Why a work item is pending.
 *
 * @param token for programs
 * @param message for people
 */
record PendingReason(String token, String message) {
    /** Whether only the counts of its type can tell the reason. */
    static boolean needsType(WorkItem item) {
        return item.status() == WorkItem.Status.PENDING && item.isReady();
    }

    /** Empty if the item is not pending, or if the counts of its type would be needed and are not among these. */
    static Optional<PendingReason> of(WorkItem item, Map<String, TypeCounts> types) {
        if (needsType(item)) {
            return Optional.ofNullable(types.get(item.type())).map(PendingReason::ofType);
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
        return item.attempts() > 0
                ? new PendingReason("retry_pause", "attempt " + item.attempts() + " failed; the next is at " + start)
                : new PendingReason("not_before", "starts at " + start);
    }

    private static PendingReason ofType(TypeCounts type) {
        if (type.rule().paused()) {
            return new PendingReason("paused", "the type " + type.type() + " is paused");
        }
        if (type.rule().allows(type.held()) == 0) {
            return new PendingReason(
                    "limit",
                    "the type " + type.type() + " is at its limit of "
                            + type.rule().limit().orElseThrow());
        }
        // A worker that asked for this type would have been given the item.
        return type.held() > 0
                ? new PendingReason("busy", "all workers of the type " + type.type() + " are busy")
                : new PendingReason("no_worker", "no free worker takes the type " + type.type());
    }
}
