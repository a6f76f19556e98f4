package io.ringrift.client;

import java.util.List;

/**
 * Limits and pauses types of work in the whole cluster. Work that is held goes on. Safe for use by several threads.
 *
 * <p>{@link RingRift} lists what every call may throw.
 */
public final class WorkTypes {
    private final Api api;

    WorkTypes(Api api) {
        this.api = api;
    }

    /** Lets at most so many items of a type, 0 to 1,000,000, be claimed or running at once. */
    public WorkType limit(String type, int atOnce) {
        return change("PUT", type, "limit", Json.object().put("limit", atOnce));
    }

    public WorkType removeLimit(String type) {
        return change("DELETE", type, "limit", null);
    }

    /** No item of the type is claimed until {@link #resume} is called. */
    public WorkType pause(String type) {
        return change("POST", type, "pause", null);
    }

    public WorkType resume(String type) {
        return change("DELETE", type, "pause", null);
    }

    /** The 1,000 types with the most unfinished work. */
    public List<WorkType> list() {
        return Json.elements(api.get("/work/stats?by=type").path("types"))
                .map(WorkType::new)
                .toList();
    }

    private WorkType change(String method, String type, String setting, Object body) {
        Names.checkType(api, type);
        return new WorkType(api.change(method, "/work-types/" + Api.segment(type) + "/" + setting, body));
    }
}
