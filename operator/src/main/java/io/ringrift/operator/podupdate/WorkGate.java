package io.ringrift.operator.podupdate;

import io.ringrift.operator.model.Transition;
import java.util.Map;
import java.util.Optional;

/**
 * What the work queue means for a roll: which pod is the best to go, and whether it may go yet.
 *
 * @param pods by name; work does not matter for a pod that is not in it
 */
public record WorkGate(Map<String, Verdict> pods) {
    /** The gate of a cluster without a work queue. */
    public static final WorkGate OPEN = new WorkGate(Map.of());

    private static final Verdict FREE = new Verdict(Rank.IDLE, Optional.empty(), Optional.empty(), false);

    public WorkGate {
        pods = Map.copyOf(pods);
    }

    public Verdict of(String pod) {
        return pods.getOrDefault(pod, FREE);
    }

    /** The order in which pods go. */
    public enum Rank {
        /** It is drained and holds no work. */
        IDLE,
        /** It is drained and may hold work, which is not waited for, or no longer. */
        INTERRUPTIBLE,
        /** It is drained and has time left for its work. */
        FINISHING,
        /** It still gets new work. */
        CLAIMING,
        /** A scale-in removes it, so replacing it is pointless. */
        SURPLUS
    }

    /**
     * The verdict on one pod.
     *
     * @param waitsFor why it may not go yet, as the end of a sentence
     * @param interruption the Event to publish if it goes now, because it holds work
     * @param mayHoldAwaitedWork it must not go out of turn, even if it was never ready
     */
    public record Verdict(
            Rank rank, Optional<String> waitsFor, Optional<Transition> interruption, boolean mayHoldAwaitedWork) {}
}
