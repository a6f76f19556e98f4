package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

/**
 * The work items of a sweep, or those whose ids have a prefix, to be changed together.
 * Each change passes over the items that it does not apply to, and returns how many it has changed.
 */
public final class WorkSelection {
    private final Api api;
    private final ObjectNode filter;
    private final Runnable check;

    private WorkSelection(Api api, ObjectNode filter, Runnable check) {
        this.api = api;
        this.filter = filter;
        this.check = check;
    }

    static WorkSelection ofPrefix(Api api, String prefix) {
        if (prefix.isEmpty()) {
            throw new IllegalArgumentException("an empty prefix would match all work");
        }
        return new WorkSelection(api, Json.object().put("prefix", prefix), () -> {});
    }

    static WorkSelection ofSweep(Api api, String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of a sweep cannot be empty");
        }
        return new WorkSelection(api, Json.object().put("sweep", name), () -> {});
    }

    /** @param warning runs before each change, and logs if the selection may not be what the user means */
    WorkSelection checkedBy(Runnable warning) {
        return new WorkSelection(api, filter, warning);
    }

    /** Only those of these items that have a {@linkplain WorkItem#status status}. */
    public WorkSelection status(String status) {
        return new WorkSelection(api, filter.deepCopy().put("status", status), check);
    }

    /** Cancels the unfinished items. */
    public long cancel() {
        return change("cancel");
    }

    /** Runs the failed and cancelled items again. */
    public long retry() {
        return change("retry");
    }

    /** Deletes the items that no worker holds. If that leaves nothing of a selected sweep, its name is free again. */
    public long delete() {
        return change("delete");
    }

    /** Ends the holds on their results. They stay as ordinary finished work, and may be forgotten if the room is needed. */
    public long release() {
        return change("acknowledge");
    }

    private long change(String action) {
        check.run();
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
