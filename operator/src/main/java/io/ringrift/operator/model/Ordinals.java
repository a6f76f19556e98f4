package io.ringrift.operator.model;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.Collection;

/** Reads the number at the end of a StatefulSet pod's name. */
public final class Ordinals {
    private Ordinals() {}

    public static int of(Pod pod) {
        return of(pod.getMetadata().getName());
    }

    /** The fewest replicas that include all these members. */
    public static int replicasFor(Collection<String> members) {
        return members.stream()
                .filter(member -> member.matches(".*-[0-9]{1,4}"))
                .mapToInt(member -> 1 + of(member))
                .max()
                .orElse(0);
    }

    private static int of(String name) {
        return Integer.parseInt(name.substring(name.lastIndexOf('-') + 1));
    }
}
