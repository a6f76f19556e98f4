package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;

/** A result was asked for, but its item has failed or was cancelled. The message has the worker's error and stack trace. */
public final class WorkFailedException extends RingRiftException {
    private static final long serialVersionUID = 1;

    private final JsonNode item;

    WorkFailedException(WorkItem item) {
        super(message(item), null);
        this.item = item.json();
    }

    private static String message(WorkItem item) {
        String ending = item.status().equals("cancelled") ? " was cancelled" : " failed";
        String where = item.claimedBy().map(node -> " on " + node).orElse("");
        JsonNode error = item.error();
        String cause = error.isContainerNode() ? error.toString() : error.asText("");
        return "The work item " + item.id() + ending + where + (cause.isEmpty() ? "." : ":\n" + cause);
    }

    /** The item, with its config, error and history. */
    public WorkItem item() {
        return new WorkItem(item);
    }
}
