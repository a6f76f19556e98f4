package io.ringrift.agent.cpu;

import java.time.Duration;
import java.util.Optional;

/**
 * Decides if a process is short of CPU. It is from when its limit throttles it in half of all periods, averaged over
 * some seconds, until that falls below a quarter. A burst such as a TLS handshake does not count. Not thread-safe.
 */
public final class ShortageDetector {
    private static final double BEGINS = 0.5;
    private static final double ENDS = 0.25;
    private static final Duration AVERAGED_OVER = Duration.ofSeconds(6);

    private Optional<Throttling> last = Optional.empty();
    private Duration lastAt = Duration.ZERO;
    private double share;
    private Optional<Duration> since = Optional.empty();

    /** Takes the next reading, which is empty while there is no limit. */
    public Optional<CpuUse> observe(Optional<Throttling> reading, Duration now) {
        share = reading.map(read -> average(read, now)).orElse(0.0);
        last = reading;
        lastAt = now;
        since = share >= (since.isPresent() ? ENDS : BEGINS) ? since.or(() -> Optional.of(now)) : Optional.empty();
        return reading.map(read -> new CpuUse(read.millicores(), share, since.map(now::minus)));
    }

    private double average(Throttling read, Duration now) {
        if (last.isEmpty()) {
            // A container's counters begin with its process, so they show how the start has gone.
            return (double) read.throttled() / Math.max(1, read.periods());
        }
        // The kernel does not count idle periods, so the share is that of the elapsed time.
        double elapsed = Math.max(1, now.minus(lastAt).toNanos());
        double waited = (double) (read.throttled() - last.get().throttled())
                * read.period().toNanos();
        double weight = Math.min(1, elapsed / AVERAGED_OVER.toNanos());
        return share + weight * (Math.clamp(waited / elapsed, 0, 1) - share);
    }
}
