package io.ringrift.client;

import java.time.Duration;
import java.util.List;

/**
 * Keeps new work away from a node, which can still finish what it holds. Safe for use by several threads.
 *
 * <p>{@link RingRift} lists what every call may throw.
 */
public final class Cordons {
    /** The agent's default. Cordons of other owners, such as the operator, are independent. */
    private static final String OWNER = "user";

    private final Api api;

    Cordons(Api api) {
        this.api = api;
    }

    /** Cordons a node until {@link #uncordon} is called or its pod is replaced. */
    public NodeWork cordon(String nodeId) {
        Names.checkNode(api, nodeId);
        return new NodeWork(api.change("POST", path(nodeId), Json.object()));
    }

    /** Cordons a node for 1 second to 30 days from now on. */
    public NodeWork cordon(String nodeId, Duration ttl) {
        Names.checkNode(api, nodeId);
        return new NodeWork(api.change("POST", path(nodeId), Json.object().put("ttl_seconds", Json.seconds(ttl))));
    }

    /** Removes what {@link #cordon} has set. The node stays cordoned if the operator or kubectl has cordoned it too. */
    public NodeWork uncordon(String nodeId) {
        Names.checkNode(api, nodeId);
        return new NodeWork(api.change("DELETE", path(nodeId) + "?owner=" + OWNER, null));
    }

    public NodeWork get(String nodeId) {
        return new NodeWork(api.get(path(nodeId)));
    }

    /** Every node that holds work or is cordoned. */
    public List<NodeWork> list() {
        return Json.elements(api.get("/members/work").path("nodes"))
                .map(NodeWork::new)
                .toList();
    }

    private static String path(String nodeId) {
        return "/members/" + Api.segment(nodeId) + "/cordon";
    }
}
