package io.ringrift.operator.observation;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What the operator knows of a cluster's work queue. */
public sealed interface QueueObservation {

    /** The work that the node is known to hold. Empty means idle only if the queue was {@link Read}. */
    default Optional<HeldWork> heldBy(String node) {
        return this instanceof Read read ? Optional.ofNullable(read.held().get(node)) : Optional.empty();
    }

    /** The cluster has no queue, because Raft does not decide. */
    record Off() implements QueueObservation {}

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
     * @param prepared uids of the members' pods that the operator had asked to cordon before this was read. They may
     *     lack the cordon all the same: older agents have none, and an empty queue gets none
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
