package io.ringrift.agent.presence;

import java.time.Duration;
import java.util.List;

/**
 * The list for a program in this pod.
 *
 * @param peers sorted by node id. It includes this pod, or is empty if the agent has no view of the cluster.
 * @param validFrom until then, a new agent waits for members that have not answered yet
 */
public record PeerView(List<Peer> peers, Duration validFrom) {
    public static final PeerView NONE = new PeerView(List.of(), Duration.ZERO);

    public record Peer(String nodeId, String host) {}

    public List<Peer> at(Duration now) {
        return now.compareTo(validFrom) < 0 ? List.of() : peers;
    }
}
