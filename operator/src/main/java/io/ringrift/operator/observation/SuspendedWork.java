package io.ringrift.operator.observation;

import java.util.Map;

/**
 * One voter's memory of the queue when it was switched off.
 *
 * @param appliedIndex the voter with the highest one knows most
 * @param held by node
 */
public record SuspendedWork(long appliedIndex, long pending, Map<String, HeldWork> held) {
    public SuspendedWork {
        held = Map.copyOf(held);
    }
}
