package io.ringrift.agent.output;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Chooses the voters that keep an item's output. Readers ask all voters, so writers need not agree. */
public final class Placement {
    /** With two copies, a job that takes its node down, and a voter with it, still leaves its output. */
    public static final int COPIES = 2;

    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private Placement() {}

    /** All voters, the preferred ones first. This is rendezvous hashing, so a change of voters moves few items. */
    public static List<String> order(String id, Collection<String> voters) {
        return voters.stream()
                .sorted(Comparator.comparingLong(voter -> mix(mix(id.hashCode()) + voter.hashCode())))
                .toList();
    }

    /** Ids and voters' names often differ only in their last digit, and so do their hash codes. */
    private static long mix(long value) {
        long spread = value * GOLDEN_RATIO;
        return (spread ^ (spread >>> 32)) * GOLDEN_RATIO;
    }
}
