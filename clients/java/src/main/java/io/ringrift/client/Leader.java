package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * The cluster's leader.
 *
 * @param nodeId empty: nobody
 * @param epoch rises with every leader; {@link RingRift#withEpoch} has requests refused once another leads
 * @param source who elected it: {@code raft} or {@code bully}
 * @param address of its agent, as host and port
 * @param isSelf the agent that answered leads, and its lease was in force at that moment
 */
public record Leader(
        Optional<String> nodeId, long epoch, Optional<String> source, Optional<String> address, boolean isSelf)
        implements ClusterChange {
    static Leader of(JsonNode document) {
        return new Leader(
                Json.text(document, "leader"),
                document.path("epoch").asLong(),
                Json.text(document, "source"),
                Json.text(document, "address"),
                document.path("is_self").asBoolean());
    }
}
