package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * A pod in which a program follows {@link RingRift#peers}.
 *
 * @param nodeId the pod's name
 * @param host the name or IP address at which other pods reach it, without a port
 * @param isSelf it is this program's pod
 */
public record Peer(String nodeId, String host, boolean isSelf) {
    static List<Peer> allOf(JsonNode answer) {
        return Json.elements(answer.path("peers"))
                .map(peer -> new Peer(
                        peer.path("node_id").asText(),
                        peer.path("host").asText(),
                        peer.path("node_id").equals(answer.path("node_id"))))
                .toList();
    }
}
