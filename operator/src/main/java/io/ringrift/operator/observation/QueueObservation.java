package io.ringrift.operator.observation;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What the operator knows of a cluster's work queue. */
public sealed interface QueueObservation {

    /** The work that the node is known to hold. Empty means idle only if the queue {@link #knows} the node. */
    default Optional<HeldWork> heldBy(String node) {
        return Optional.ofNullable(held().get(node));
    }

    /** The work that is known to be held, by node. */
    default Map<String, HeldWork> held() {
        return Map.of();
    }

    /** Whether it is known if the node holds work. */
    default boolean knows(String node) {
        return this instanceof Read
                || this instanceof Off
                || (this instanceof Suspended suspended && !suspended.unknown().contains(node));
    }

    /** Whether the node holds work, or nobody knows. */
    default boolean mayBeBusy(String node) {
        return !knows(node) || held().containsKey(node);
    }

    /** Whether no node can take new work, because Raft does not decide. */
    default boolean isSwitchedOff() {
        return this instanceof Off || this instanceof Suspended;
    }

    /** The cluster has no queue, because Raft does not decide, and nothing waits for one. */
    record Off() implements QueueObservation {}

    /**
     * The queue was switched off. A node stays busy until it is back, because only then can a result be reported.
     *
     * @param held by node, when that happened
     * @param unknown the nodes that may have held work too
     * @param explanation the cause and the way back, beginning with "because"
     */
    record Suspended(Map<String, HeldWork> held, Set<String> unknown, String explanation) implements QueueObservation {
        public Suspended {
            held = Map.copyOf(held);
            unknown = Set.copyOf(unknown);
        }
    }

    /** The first answer is outstanding; it comes or fails within seconds. */
    record Pending() implements QueueObservation {}

    /**
     * The queue cannot be read or cordoned, so no pod is known to be idle.
     *
     * @param reason a clause that stays the same while the cause does
     */
    record Unreadable(String reason) implements QueueObservation {}

    /**
     * The queue as it was a moment ago.
     *
     * @param demand of the work types that were asked for
     * @param held by node; idle nodes are not in it
     * @param cordons how long each of the reader's own cordons still lasts, by node
     * @param cordonedByOthers nodes that have any other cordon
     * @param prepared uids of the members' pods that the operator had asked to cordon before this was read
     */
    record Read(
            Demand demand,
            Map<String, HeldWork> held,
            Map<String, Duration> cordons,
            Set<String> cordonedByOthers,
            Set<String> prepared)
            implements QueueObservation {
        public Read {
            held = Map.copyOf(held);
            cordons = Map.copyOf(cordons);
            cordonedByOthers = Set.copyOf(cordonedByOthers);
            prepared = Set.copyOf(prepared);
        }

        public Read(
                Demand demand,
                Map<String, HeldWork> held,
                Map<String, Duration> cordons,
                Set<String> cordonedByOthers) {
            this(demand, held, cordons, cordonedByOthers, Set.of());
        }

        /** The same with no other prepared pods than these: the cordons of the others are being released. */
        public Read retaining(Collection<String> uids) {
            Set<String> stillPrepared = new HashSet<>(prepared);
            stillPrepared.retainAll(Set.copyOf(uids));
            return new Read(demand, held, cordons, cordonedByOthers, stillPrepared);
        }
    }
}
