package io.ringrift.operator.observation;

import java.time.Duration;
import java.util.Map;
import java.util.Set;

/** What a pool knows of its cluster's work queue. */
public sealed interface QueueLoad {
    /** The cluster has no queue, because Raft does not decide. */
    record Off() implements QueueLoad {}

    /** The queue cannot be read, so no pod is known to be idle. The reason is a clause. */
    record Unreadable(String reason) implements QueueLoad {}

    /**
     * The queue as it was a moment ago.
     *
     * @param demand of the pool's work types
     * @param held by node; idle nodes are not in it
     * @param cordons how long each cordon of a pool still lasts, by node
     * @param cordonedByOthers nodes that have any other cordon
     */
    record Read(Demand demand, Map<String, HeldWork> held, Map<String, Duration> cordons, Set<String> cordonedByOthers)
            implements QueueLoad {}

    /**
     * Numbers of work items.
     *
     * @param claimable those that a worker would get now, after the pauses and limits of their types
     * @param finished those that have ended and are not forgotten yet
     */
    record Demand(long claimable, long held, long finished) {
        public static final Demand NONE = new Demand(0, 0, 0);

        public Demand plus(Demand other) {
            return new Demand(claimable + other.claimable, held + other.held, finished + other.finished);
        }
    }
}
