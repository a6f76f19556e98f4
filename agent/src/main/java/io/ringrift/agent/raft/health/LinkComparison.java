package io.ringrift.agent.raft.health;

import io.ringrift.agent.raft.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Compares a follower's links to the other voters, with one ping at a time on each. TCP takes at least 200 ms to repeat
 * such a lone packet, which sets loss apart from a wait for CPU. It counts ticks instead of time, so that a pause of
 * this process blames nobody. Not thread-safe.
 */
public final class LinkComparison {
    public static final Duration TICK = Duration.ofMillis(50);

    /** A ping is late if it takes this many ticks more than the quickest one, which distance delays as well. */
    private static final int LATE_TICKS = 3;

    /** A ping that failed with its connection is never answered, so it is repeated. No distance takes this long. */
    private static final int REPEAT_TICKS = 10;

    private static final int WINDOW_TICKS = Long.SIZE;
    private static final int LOSSY_TICKS = WINDOW_TICKS * 2 / 5;

    private final List<PeerId> voters;
    private final Map<PeerId, Link> links = new HashMap<>();
    private long ticks;

    private static final class Link {
        private long answers;
        private int waited;
        private int quickest = REPEAT_TICKS;

        /** A bit for each recent tick that was spent waiting for a late ping. */
        private long late;

        private void tick(boolean answered) {
            waited++;
            late <<= 1;
            if (waited >= quickest + LATE_TICKS) {
                late |= -1L >>> Math.max(0, WINDOW_TICKS - waited);
            }
            if (answered) {
                quickest = Math.min(quickest, waited);
                waited = 0;
            }
        }
    }

    /** @param voters all of them, sorted */
    public LinkComparison(PeerId self, List<PeerId> voters) {
        this.voters = voters;
        voters.stream().filter(voter -> !voter.equals(self)).forEach(voter -> links.put(voter, new Link()));
    }

    /**
     * Returns the voters to ping now.
     *
     * @param answers how many requests a voter has answered so far
     */
    public List<PeerId> tick(ToLongFunction<PeerId> answers) {
        List<PeerId> due = new ArrayList<>();
        links.forEach((voter, link) -> {
            long total = answers.applyAsLong(voter);
            if (ticks > 0) {
                link.tick(total != link.answers);
            }
            link.answers = total;
            if (link.waited % REPEAT_TICKS == 0) {
                due.add(voter);
            }
        });
        ticks++;
        return due;
    }

    /** As in {@link VoterHealth}. None unless the links to a majority are flawless, because the fault may be here. */
    public int lossyVoters() {
        long flawless = links.values().stream().filter(link -> link.late == 0).count();
        if (ticks < WINDOW_TICKS || flawless < voters.size() / 2) {
            return 0;
        }
        return links.keySet().stream()
                .filter(voter -> Long.bitCount(links.get(voter).late) >= LOSSY_TICKS)
                .mapToInt(voter -> 1 << voters.indexOf(voter))
                .sum();
    }
}
