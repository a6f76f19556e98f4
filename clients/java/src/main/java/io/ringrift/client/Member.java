package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One node of the cluster.
 *
 * @param state {@code ALIVE}, {@code SUSPECTED}, {@code FAILED} or {@code LEFT}
 * @param address of its agent, as host and port; empty where it is not known
 * @param since when it was first seen in that state
 */
public record Member(String nodeId, String state, Optional<String> address, Instant since) implements ClusterChange {
    static List<Member> allOf(JsonNode answer) {
        return Json.elements(answer.path("members")).map(Member::of).toList();
    }

    static Member of(JsonNode document) {
        return new Member(
                document.path("node_id").asText(),
                document.path("state").asText(),
                Json.text(document, "address"),
                Instant.parse(document.path("since").asText()));
    }
}
