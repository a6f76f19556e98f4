package io.ringrift.agent.raft.group;

import io.ringrift.agent.config.AgentConfig.KnownState;
import io.ringrift.agent.config.AgentConfig.LostState;
import io.ringrift.agent.raft.Streak;
import java.time.Duration;
import java.util.Optional;

/**
 * Replicated state that is gone with all of its group's disks at once: no voter is left that could tell, only whoever configures the agents. It is
 * said before another group is founded, so that it is known before that one takes the first write. Pure; of one node.
 */
public final class StateLoss {
    /** Nobody may be there to note a loss, and a cluster without volumes has to come back by itself. */
    static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Streak lost = new Streak();

    /**
     * Why no group is founded yet though every voter's disk is new, in a sentence; empty: it may be. Call it as long as one is to be founded, and
     * else {@link #reset}.
     */
    public Optional<String> objection(KnownState known, Duration now) {
        Optional<String> group = notNoted(known);
        if (group.isEmpty()) {
            reset();
            return Optional.empty();
        }
        lost.look(true, now);
        return lost.hasLasted(PATIENCE, now)
                ? Optional.empty()
                : Optional.of(sentence(group.get())
                        + " Raft starts with an empty state once the operator has recorded the loss, or after "
                        + PATIENCE.toSeconds() + " s.");
    }

    /** No group is to be founded. */
    public void reset() {
        lost.end();
    }

    /**
     * The loss that is to be shown.
     *
     * @param own the group whose log this node's disk holds; one of before a recovery says nothing of the present one
     */
    public Optional<LostState> shown(KnownState known, Optional<String> own) {
        return notNoted(known)
                .filter(group -> own.map(other -> !other.equals(group) && !isOlder(other, group))
                        .orElse(lost.holds()))
                .map(group -> new LostState(group, Optional.empty()))
                .or(known::lost);
    }

    /** The group that holds replicated state, as far as whoever configures the agents knows. */
    private static Optional<String> notNoted(KnownState known) {
        return known.group()
                .filter(group ->
                        known.lost().filter(lost -> lost.group().equals(group)).isEmpty());
    }

    /** A group's name begins with the number of its incarnation. */
    private static boolean isOlder(String group, String than) {
        return incarnation(group) < incarnation(than);
    }

    private static long incarnation(String group) {
        return Long.parseLong(group.substring(0, group.indexOf('-')));
    }

    private static String sentence(String group) {
        return "Data loss: the replicated state of Raft group " + group
                + " is gone, because every voter's disk is new.";
    }
}
