package io.ringrift.agent.relay;

import java.time.Duration;
import java.util.List;

/** What {@link Routing} needs to know about the cluster at this moment. */
public interface Topology {
    /** Whether requests to this peer may take a detour. */
    boolean isTarget(String peer);

    /** The members that may relay to this peer. */
    List<String> relays(String peer);

    /** Whether the cluster is so large that new connections are paced. */
    boolean isPaced();

    /** How long an answer may take before the link is probed. */
    Duration overdue();

    /** How long a peer may be silent during a long poll before the link is probed. */
    Duration quiet();
}
