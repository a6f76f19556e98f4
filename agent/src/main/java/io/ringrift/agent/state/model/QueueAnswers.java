package io.ringrift.agent.state.model;

import io.ringrift.agent.state.model.Answer.QueueAnswer;
import io.ringrift.agent.state.timeline.EndCursor;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The answers to {@link QueueCommands}. Enums are stored by ordinal: add constants at the end. */
public final class QueueAnswers {
    private QueueAnswers() {}

    /** What a submission did with an id. */
    public enum Disposition {
        CREATED,
        EXISTS,
        /** It exists with another type or config. */
        DIFFERS,
        FORGOTTEN,
        /** The sweep had this number before, so its job may run a second time. */
        CREATED_AGAIN
    }

    public record Receipt(String id, WorkItem.Status status, Disposition disposition) {}

    public record Submitted(List<Receipt> receipts) implements QueueAnswer {}

    /** @param ids the first of the {@code count} items that an eviction changed */
    public record Evicted(List<String> ids, long count) implements QueueAnswer {}

    public record Rejection(String id, Answer.Code code, String message) {}

    /**
     * The result of a bulk action.
     *
     * @param refused the first of the {@code refusedCount} items that could not be changed
     * @param next where the next request continues; empty if all items were examined
     */
    public record Changed(long changed, List<Rejection> refused, long refusedCount, Optional<String> next)
            implements QueueAnswer {}

    /** @param next where the next page starts; empty on the last one */
    public record Found(List<WorkItem> items, Optional<String> next) implements QueueAnswer {}

    /**
     * A page of the feed of ended items.
     *
     * @param missed whether matching items may have gone before the reader saw them
     */
    public record Ended(List<WorkItem> items, EndCursor cursor, boolean more, boolean missed) implements QueueAnswer {
        /** Whether a long poll continues. */
        public boolean isEmpty() {
            return items.isEmpty() && !more && !missed;
        }
    }

    /** Why a claimable item is not claimed. */
    public enum Obstacle {
        UNCOLLECTED,
        /** Jobs that have timed out and are still stopping fill the type's limit. */
        STOPPING,
        RESTING
    }

    public record Explanation(String id, Obstacle obstacle) {}

    public record Explained(List<Explanation> items) implements QueueAnswer {}

    /** @param heardMillis empty if this leader has not heard of it, as after a restart */
    public record OutsideWorker(NodeWork node, OptionalLong heardMillis) {}

    public record Outside(List<OutsideWorker> workers) implements QueueAnswer {}
}
