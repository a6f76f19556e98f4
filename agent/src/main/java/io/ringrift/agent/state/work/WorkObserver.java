package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.timeline.Attempt;

/** Hears what happens to work while an entry is applied. It must return quickly, and must not change the state. */
public interface WorkObserver {
    WorkObserver NONE = new WorkObserver() {};

    /** @param waitedMillis since the item became claimable */
    default void claimed(WorkItem item, long waitedMillis) {}

    /**
     * A claim that was handed back before its start is not reported. An interruption that an eviction caused is
     * reported a second time, as evicted.
     */
    default void attemptEnded(WorkItem after, Attempt.Outcome outcome, long ranMillis) {}

    /** The item has been completed, has failed for good, or has been cancelled. */
    default void finished(WorkItem item) {}

    /** A finished item of this type was forgotten for lack of room. */
    default void forgottenEarly(String type) {}
}
