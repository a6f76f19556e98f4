package io.ringrift.agent.cpu;

import java.time.Duration;
import java.util.Optional;

/**
 * How an agent with a CPU limit gets on with it.
 *
 * @param throttled the share of recent periods in which it had to wait, from 0 to 1
 * @param shortFor how long it has been short of CPU; empty if it is not
 */
public record CpuUse(long limitMillicores, double throttled, Optional<Duration> shortFor) implements Slowdown {
    @Override
    public Duration timeFor(Duration cpuTime) {
        return shortFor.isPresent() ? Duration.ofNanos(cpuTime.toNanos() * 1_000 / limitMillicores) : Duration.ZERO;
    }
}
