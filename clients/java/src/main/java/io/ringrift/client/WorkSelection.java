package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * The work items whose ids have a prefix, to be changed together. It needs agents of version 0.3.0. Each change passes
 * over the items that it does not apply to, and returns how many it has changed.
 */
public final class WorkSelection {
    private final Api api;
    private final ObjectNode filter;

    WorkSelection(Api api, String prefix) {
        this(api, Json.object().put("prefix", prefix));
        if (prefix.isEmpty()) {
            throw new IllegalArgumentException("an empty prefix would match all work");
        }
    }

    private WorkSelection(Api api, ObjectNode filter) {
        this.api = api;
        this.filter = filter;
    }

    /** Only those of these items that have a {@linkplain WorkItem#status status}. */
    public WorkSelection status(String status) {
        return new WorkSelection(api, filter.deepCopy().put("status", status));
    }

    /** Cancels the unfinished items. */
    public long cancel() {
        return change("cancel");
    }

    /** Runs the failed and cancelled items again. */
    public long retry() {
        return change("retry");
    }

    /** Deletes the items that no worker holds. */
    public long delete() {
        return change("delete");
    }

    long acknowledge() {
        return change("acknowledge");
    }

    private long change(String action) {
        ObjectNode body = filter.deepCopy();
        long changed = 0;
        while (true) {
            JsonNode answer = api.change("POST", "/work-bulk/" + action, body);
            changed += answer.path("changed").asLong();
            if (!answer.hasNonNull("next")) {
                return changed;
            }
            body.set("after", answer.get("next"));
        }
    }
}
