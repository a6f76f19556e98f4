package io.ringrift.agent.sim;

import java.util.List;
import java.util.stream.LongStream;

/** The seeds of simulations that lose disks. Each takes about two seconds, so {@code -Dringrift.sim.recovery.seeds} says how many run. */
final class RecoverySeeds {
    static final String SOURCE = "io.ringrift.agent.sim.RecoverySeeds#seeds";

    private RecoverySeeds() {}

    static List<Long> seeds() {
        return LongStream.rangeClosed(1, Long.getLong("ringrift.sim.recovery.seeds", 12))
                .boxed()
                .toList();
    }
}
