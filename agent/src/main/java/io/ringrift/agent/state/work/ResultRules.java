package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkSummary;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Where finished items are kept, and what waits for their room. {@link ArchivedResults} has today's rules. Those that
 * stored logs need are in the package {@code released}.
 */
public interface ResultRules {
    /**
     * The pending items that are withheld together.
     *
     * @param inOrder whether they are claimed in the order of their numbers
     */
    record Lane(Object group, boolean inOrder) {
        /** Of items that never wait for room. */
        public static final Lane NONE = new Lane("", false);
    }

    /** Drops from an item what does not apply in its status. */
    WorkItem beforeStoring(WorkItem changed, boolean ends);

    Lane laneOf(WorkItem pending);

    /** If not, no item waits for room. */
    boolean mayWithhold();

    /** Whether the results like this item's fill their room. */
    boolean isBehind(WorkItem pending);

    /** Whether the results of this sweep do. */
    boolean isBehind(String sweep);

    /** Whether the item starts all the same, because no room is freed without it. */
    boolean isNeeded(WorkItem pending);

    default boolean withholds(WorkItem pending) {
        return isBehind(pending) && !isNeeded(pending);
    }

    /** The finished items behind this end number, in the order in which they ended. */
    Iterator<? extends WorkSummary> endedAfter(long number);

    boolean hasEndNumber(long number);

    /** A copy of the finished items that have a hold. */
    List<? extends WorkSummary> held();

    Optional<? extends WorkSummary> nextHoldToEnd();

    /** Of the items that are neither held nor an input. */
    Optional<? extends WorkSummary> oldestForgettable(boolean failed);

    // The rest concerns only finished work that shares the heap.

    /** @param sign 1 for an item that is added to the heap, -1 for one that is removed */
    default void count(WorkItem item, boolean isInput, int sign) {}

    /** Refuses a report whose result has no room. */
    default void requireRoomFor(Command command, long now) {}

    default boolean mayHoldAgain(WorkSummary ended) {
        return true;
    }

    /** Is called before anything else that an entry does. */
    default void setTime(long now) {}

    /** Ends what is due by time, apart from holds and retention. */
    default void advance(long now) {}

    default boolean isDue(long now) {
        return false;
    }

    /** The item to forget if the heap is crowded. */
    default Optional<WorkItem> nextToForget() {
        return Optional.empty();
    }

    /** The oldest input in the heap. */
    default Optional<WorkItem> oldestInput() {
        return Optional.empty();
    }

    /** A sentence for a refused submission about the results that fill the heap, with a space before it. */
    default String describeLargestType() {
        return "";
    }
}
