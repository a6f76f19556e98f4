package io.ringrift.agent.cpu;

import java.time.Duration;

/** Tells timeouts how slow this process is at the moment. Thread-safe. */
@FunctionalInterface
public interface Slowdown {
    Slowdown NONE = cpuTime -> Duration.ZERO;

    /** How long it takes to get this much CPU time; zero unless the process is short of CPU. */
    Duration timeFor(Duration cpuTime);
}
