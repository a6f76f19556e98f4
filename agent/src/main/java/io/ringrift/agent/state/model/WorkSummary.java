package io.ringrift.agent.state.model;

import io.ringrift.agent.state.model.WorkItem.Status;
import java.util.List;
import java.util.Optional;

/** What is known of a work item without reading the disk. An item in the heap is its own summary. */
public interface WorkSummary {
    String id();

    String type();

    Status status();

    long sequence();

    long createdMillis();

    long changedMillis();

    Optional<String> claimant();

    int attempt();

    String sweep();

    String submitter();

    long endNumber();

    long holdMillis();

    List<String> dependsOn();

    /** The bytes that it takes where it is kept, estimated. */
    long size();

    /** The bytes of its config and its outcome, or a little more. */
    long documentBytes();

    boolean hasConfig(byte[] other);

    /** Its number in its sweep; 0 if it has none. */
    long number();

    default boolean isOfSweep() {
        return !sweep().isEmpty();
    }
}
