package io.ringrift.agent.state.model;

import java.util.List;
import java.util.Optional;

/**
 * The part of a work item that only {@link Formats#CORDONS} can hold.
 *
 * @param interruptions how often it was given back because its worker or node was stopped
 * @param inputs the ids of all work that it was added to depend on; their results are kept until it has ended
 * @param resumable its status when its node left; that node may continue it until somebody claims it
 */
public record WorkHistory(int interruptions, List<String> inputs, Optional<WorkItem.Status> resumable) {
    public static final WorkHistory NONE = new WorkHistory(0, List.of(), Optional.empty());

    /** Further interruptions count as failed attempts, so that work that is never allowed to finish still ends. */
    public static final int MAX_INTERRUPTIONS = 1_000;

    WorkHistory with(int count, Optional<WorkItem.Status> status) {
        return new WorkHistory(count, inputs, status);
    }
}
