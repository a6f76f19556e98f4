package io.ringrift.operator.work;

import java.time.Instant;
import java.util.Optional;

/**
 * Keeps a member or a pool's pod for its running work.
 *
 * @param deadline empty if the pod is kept for as long as it is busy
 */
public record JobHold(boolean mayBeBusy, Optional<Instant> deadline) {
    public boolean keepsPod(Instant now) {
        return mayBeBusy && deadline.map(now::isBefore).orElse(true);
    }
}
