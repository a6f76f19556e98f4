package io.ringrift.agent.state.compat;

import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.Rules;
import io.ringrift.agent.state.model.StateRequest;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;

/**
 * Decides which {@link EntryKinds} a leader may write at one moment. A voter stops at an entry that it cannot read, and
 * an absent one may return in any version that reads the log. There are four rules for absent voters, and each method
 * names its own.
 *
 * @param voters the highest kind that each of the other voters reads; empty for one that is not connected
 * @param removed the highest kind that all recently removed voters read, because they may return
 */
public record WritableKinds(StateKinds state, List<OptionalInt> voters, int removed) {
    /** For a node that runs no peer. */
    public static final WritableKinds NONE = ofClosedPeer(StateKinds.EMPTY);

    /** The applied kind stays writable. A lower one would make a sender repeat its report without the attempt number. */
    public static WritableKinds ofClosedPeer(StateKinds state) {
        return new WritableKinds(state, List.of(), state.applied());
    }

    /** The highest kind for requests. An absent voter reads what the log already holds. */
    public int newest() {
        return writable(state.applied());
    }

    /** The highest kind for a leader's first entry. An absent voter reads what all read before this node's peer stopped. */
    public int newestAfterStop(int readBeforeStop) {
        return writable(readBeforeStop);
    }

    /** Whether an encoded request may go into the log. */
    public boolean admits(byte[] request) {
        int kind = StateRequest.kind(request);
        return kind <= newest() || mayRepeatDowngrade(request, kind);
    }

    /** A downgrade's limit does not bind its repetition. An absent voter may already be older, so it reads only the first kind. */
    private boolean mayRepeatDowngrade(byte[] request, int kind) {
        try {
            return kind <= readable(EntryKinds.FIRST)
                    && Rules.isDowngrade(StateRequest.decode(request).command());
        } catch (IOException unreadable) {
            return false;
        }
    }

    /**
     * Whether leaders are kept below {@code needed} without a further downgrade to {@code target}. When that downgrade
     * is repeated, an absent voter reads everything: it may have restarted in this version, and forgotten the limit.
     */
    public boolean staysBelow(int needed, int target) {
        return (state.allowed() == target ? readable(EntryKinds.NEWEST) : newest()) < needed;
    }

    /** The kind of the next entry, unless its requests need a higher one. */
    public int preferred() {
        if (state.wantsUpgrade() && newest() >= EntryKinds.SWEEPS) {
            return EntryKinds.SWEEPS;
        }
        return state.nearlyFull() ? Math.min(EntryKinds.ROOM, newest()) : EntryKinds.FIRST;
    }

    private int writable(int ofAbsent) {
        return Math.min(state.allowed(), readable(ofAbsent));
    }

    private int readable(int ofAbsent) {
        int kind = Math.max(removed, state.applied());
        for (OptionalInt voter : voters) {
            kind = Math.min(kind, voter.orElse(ofAbsent));
        }
        return kind;
    }
}
