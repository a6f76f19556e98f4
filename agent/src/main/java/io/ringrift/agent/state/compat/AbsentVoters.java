package io.ringrift.agent.state.compat;

import io.ringrift.agent.state.model.EntryKinds;
import java.util.List;
import java.util.OptionalInt;

/**
 * Decides what a voter is taken to read that this leader has never seen. A queue that is first used under this release
 * follows its rules from the start, unless an older voter was seen. If the absent one is older after all, it applies
 * nothing more until it is upgraded, which costs less than the results that the earlier rules drop. Thread-safe.
 */
public final class AbsentVoters {
    private volatile boolean sawUnusedQueue;
    private volatile boolean sawOlderVoter;

    /** Call it whenever this node proposes an entry. It returns the same voters, with the kinds that are assumed. */
    public List<OptionalInt> assume(List<OptionalInt> voters, boolean queueUsed) {
        if (!queueUsed) {
            sawUnusedQueue = true;
        }
        if (voters.stream().anyMatch(kind -> kind.orElse(EntryKinds.HIGHEST_READ) < EntryKinds.HIGHEST_READ)) {
            sawOlderVoter = true;
        }
        return sawUnusedQueue && !sawOlderVoter
                ? voters.stream()
                        .map(kind -> OptionalInt.of(kind.orElse(EntryKinds.HIGHEST_READ)))
                        .toList()
                : voters;
    }
}
