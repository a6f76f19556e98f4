package io.ringrift.operator.pool;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What the scaler has decided.
 *
 * @param create how many pods to create
 * @param remove the pods to remove now
 * @param draining the pods that get no new work, and go once they hold none
 * @param release the nodes whose cordon is no longer wanted
 */
public record ScalePlan(
        int create, List<Removal> remove, List<Drain> draining, List<String> release, ScalerMemory memory) {

    /** Why a pod goes. */
    public enum Cause {
        IDLE,
        ABOVE_MAXIMUM,
        OUTDATED,
        ENDED,
        LOST,
        CRASHING,
        NODE_DRAIN,
        CLOSING
    }

    /**
     * A pod to remove.
     *
     * @param ifIdle it may go only once the queue has granted a cordon on the condition that it holds nothing
     */
    public record Removal(String pod, Cause cause, boolean ifIdle) {}

    /**
     * A pod that is to finish its work.
     *
     * @param deadline empty if its work may take any time
     */
    public record Drain(String pod, Cause cause, Optional<Instant> since, Optional<Instant> deadline) {}

    public int desired() {
        return memory.desired();
    }
}
