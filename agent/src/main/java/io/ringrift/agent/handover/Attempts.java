package io.ringrift.agent.handover;

import java.util.HashMap;
import java.util.Map;

/**
 * How often each member has handed over in the present series of handovers. Each leader passes it to its successor.
 *
 * @param failed by node id, because a function kept failing
 * @param ended by node id, because a program had ended
 */
public record Attempts(Map<String, Integer> failed, Map<String, Integer> ended) {
    public static final Attempts NONE = new Attempts(Map.of(), Map.of());

    /** Unlike a failure, one death does not show that leading is its cause. */
    private static final int DEATHS_PER_TRY = 2;

    public Attempts {
        failed = Map.copyOf(failed);
        ended = Map.copyOf(ended);
    }

    int count(String member, boolean failing) {
        return (failing ? failed : ended).getOrDefault(member, 0);
    }

    boolean hasTried(String member, boolean failing) {
        return count(member, failing) >= (failing ? 1 : DEATHS_PER_TRY);
    }

    Attempts plus(String member, boolean failing) {
        Map<String, Integer> counts = new HashMap<>(failing ? failed : ended);
        counts.merge(member, 1, Integer::sum);
        return failing ? new Attempts(counts, ended) : new Attempts(failed, counts);
    }
}
