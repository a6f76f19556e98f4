package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * The work that one node holds, and whether it is cordoned.
 *
 * @param json the agent's whole answer, for fields that have no method here
 */
public record NodeWork(JsonNode json) {
    public String nodeId() {
        return json.path("node_id").asText();
    }

    /** Whether it gets no more work. */
    public boolean isCordoned() {
        return json.path("cordoned").asBoolean();
    }

    /** The number of work items that it has claimed or is running. */
    public int held() {
        return json.path("held").asInt();
    }

    /** The ids of the oldest of them. */
    public List<String> workIds() {
        return Json.elements(json.path("work"))
                .map(item -> item.path("work_id").asText())
                .toList();
    }
}
