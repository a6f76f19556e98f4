package io.ringrift.operator.podupdate;

import java.util.Set;

/**
 * The members that no roll or eviction may take, whatever work they hold.
 *
 * @param reason why, and the ways on, as the end of a sentence
 */
public record KeptPods(Set<String> names, String reason) {
    public static final KeptPods NONE = new KeptPods(Set.of(), "");

    public KeptPods {
        names = Set.copyOf(names);
    }

    public boolean contains(RollPod pod) {
        return names.contains(pod.name());
    }
}
