package io.ringrift.agent.state;

import io.ringrift.agent.state.model.Budget;
import java.util.Collection;
import java.util.OptionalLong;

/**
 * Decides the limit of the replicated state: what the voter with the least memory has room for. The leader writes it
 * into the log only once it matters, because it has to ask every voter.
 */
public final class StateLimit {
    private StateLimit() {}

    /** Whether the voters have to be asked, if this node has room for {@code own} bytes. */
    public static boolean isWorthAsking(ReplicatedState state, long own) {
        boolean agreed = state.limitBytes() != Budget.MAX_BYTES;
        boolean grows = state.pinnedBytes() > Math.min(state.limitBytes(), own) / 4;
        return agreed || grows;
    }

    /**
     * The limit to be agreed on; empty: it stays.
     *
     * @param rooms what each of the voters has room for
     */
    public static OptionalLong next(ReplicatedState state, Collection<Long> rooms) {
        long least = rooms.stream().mapToLong(Long::longValue).min().orElse(Budget.MAX_BYTES);
        return least == state.limitBytes() ? OptionalLong.empty() : OptionalLong.of(least);
    }
}
