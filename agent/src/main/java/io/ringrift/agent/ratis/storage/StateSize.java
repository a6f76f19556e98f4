package io.ringrift.agent.ratis.storage;

import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.finished.Usage;

/**
 * What a state takes on the disk, in bytes.
 *
 * @param snapshot what users have put into its next snapshot, about
 * @param finished in the files beside that
 */
public record StateSize(long snapshot, long finished) {
    public static final StateSize NONE = new StateSize(0, 0);

    /** An index entry takes about this many times more in the heap than in a snapshot. */
    private static final int INDEX_RATIO = 3;

    public static StateSize of(ReplicatedState state) {
        Usage finished = state.finished();
        return new StateSize(state.bytes() + finished.indexBytes() / INDEX_RATIO, finished.bytes());
    }
}
