package io.ringrift.agent.handover;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Who has handed over in the present series of handovers. Each leader passes this to its successor.
 *
 * @param handovers the members in the order in which they have, each with its last two times at most
 * @param failed the members that have because a function kept failing
 */
public record Attempts(List<String> handovers, Set<String> failed) {
    public static final Attempts NONE = new Attempts(List.of(), Set.of());

    /** Unlike a failure, one death does not show that leading is its cause. */
    private static final int DEATHS_PER_TRY = 2;

    public Attempts {
        handovers = List.copyOf(handovers);
        failed = Set.copyOf(failed);
    }

    /** It is lowest for the member that has waited longest for its turn. */
    int recency(String member) {
        return handovers.lastIndexOf(member);
    }

    boolean hasTried(String member, boolean failing) {
        return failing ? failed.contains(member) : Collections.frequency(handovers, member) >= DEATHS_PER_TRY;
    }

    Attempts plus(String member, boolean failing) {
        List<String> order = new ArrayList<>(handovers);
        if (hasTried(member, false)) {
            order.remove(member);
        }
        order.add(member);
        Set<String> failures = new HashSet<>(failed);
        if (failing) {
            failures.add(member);
        }
        return new Attempts(order, failures);
    }
}
