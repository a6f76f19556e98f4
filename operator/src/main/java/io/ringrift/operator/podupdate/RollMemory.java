package io.ringrift.operator.podupdate;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the operator has done lately, which its caches may not show yet. A restart forgets it.
 *
 * @param handOverAsked when the leader was asked to hand over
 * @param replaced the members whose ready pod was evicted, until the next one is ready
 * @param evicted the uids of evicted pods
 * @param stalled the roll has been unable to evict a pod for minutes, for other reasons than work
 */
public record RollMemory(Optional<Instant> handOverAsked, Set<String> replaced, Set<String> evicted, boolean stalled) {
    public static final RollMemory NONE = new RollMemory(Optional.empty(), Set.of(), Set.of(), false);

    /** A replaced pod does not count as stranded, because the new template may be the cause. */
    public RollView appliedTo(RollView view) {
        Map<String, RollPod> pods = new HashMap<>(view.pods());
        pods.replaceAll((name, pod) ->
                evicted.contains(pod.uid()) ? pod.withLeaving(true).withReadySince(Optional.empty()) : pod);
        Set<String> stranded = new HashSet<>(view.stranded());
        stranded.removeAll(replaced);
        return view.with()
                .pods(pods)
                .stranded(stranded)
                .handOverAsked(handOverAsked)
                .build();
    }
}
