package io.ringrift.agent.membership.swim;

import io.ringrift.agent.membership.MemberState;

/**
 * Finds a preempted pool quickly. Pool members die in blocks, so after a dead one the next members in the ring are
 * probed together, and then twice as many if none of them answers.
 */
final class PoolSweeper {
    private static final int FIRST_BATCH = 8;
    private static final int LARGEST_BATCH = 128;

    /** No sweep starts another probe while the prober has this many. */
    static final int MOST_OPEN_PROBES = 2 * LARGEST_BATCH;

    private final MemberTable table;
    private final Probes probes;

    /** Starts the probes of a sweep. */
    interface Probes {
        /** Returns whether a probe has begun. It runs {@code unanswered} if the member stays silent. */
        boolean tryProbe(MemberRecord member, Runnable unanswered);
    }

    /** Neighbours in the ring that are probed together. */
    private final class Batch {
        private final int size;
        private int silentOrSkipped;
        private long last;

        private Batch(long after, int size) {
            this.last = after;
            this.size = size;
        }

        private void probe() {
            for (int i = 0; i < Math.min(size, table.count(MemberState.ALIVE)); i++) {
                MemberRecord member =
                        table.record(table.neighbour(last, 1, at -> table.state(at) == MemberState.ALIVE));
                last = member.instance();
                if (!member.isPoolMember() || !probes.tryProbe(member, this::noteSilence)) {
                    silentOrSkipped++;
                }
            }
        }

        private void noteSilence() {
            if (++silentOrSkipped == size) {
                new Batch(last, Math.min(2 * size, LARGEST_BATCH)).probe();
            }
        }
    }

    PoolSweeper(MemberTable table, Probes probes) {
        this.table = table;
        this.probes = probes;
    }

    /** Begins a sweep behind a member that was just accused, if it belongs to a pool. */
    void sweepAfter(MemberRecord accused) {
        if (accused.isPoolMember()) {
            new Batch(accused.instance(), FIRST_BATCH).probe();
        }
    }
}
