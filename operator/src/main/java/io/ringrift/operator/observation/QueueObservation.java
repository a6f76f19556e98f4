package io.ringrift.operator.observation;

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
     * @param held by node; idle nodes are not in it
     * @param cordonedByOthers nodes that somebody else has cordoned
     * @param prepared uids of the pods that the operator had asked to cordon before this was read
     * @param cordoned those of them that have the cordon; older agents have none, and an empty queue gets none
     */
    record Read(Map<String, HeldWork> held, Set<String> cordonedByOthers, Set<String> prepared, Set<String> cordoned)
            implements QueueObservation {
        public Read {
            held = Map.copyOf(held);
            cordonedByOthers = Set.copyOf(cordonedByOthers);
            prepared = Set.copyOf(prepared);
            cordoned = Set.copyOf(cordoned);
        }

        /** The same without the cordons of any other pods than these: those are being released. */
        public Read retaining(Collection<String> uids) {
            Set<String> stillPrepared = new HashSet<>(prepared);
            stillPrepared.retainAll(Set.copyOf(uids));
            Set<String> stillCordoned = new HashSet<>(cordoned);
            stillCordoned.retainAll(stillPrepared);
            return new Read(held, cordonedByOthers, stillPrepared, stillCordoned);
        }
    }
}
