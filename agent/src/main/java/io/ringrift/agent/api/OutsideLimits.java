package io.ringrift.agent.api;

import io.ringrift.agent.http.connections.RateLimit;
import io.ringrift.agent.http.connections.RateLimit.Rate;

/** The rates of the outside port. A test compares them with the table in rented-machine.md. */
final class OutsideLimits {
    final RateLimit handshakes = new RateLimit(new Rate(10, 50), new Rate(20, 100));

    /** A load balancer checks every node, and each node passes its check on to one agent. */
    final RateLimit healthChecks = new RateLimit(new Rate(10, 50), new Rate(100, 500));

    final RateLimit failedLogins = new RateLimit(new Rate(1, 20), new Rate(20, 100));
    final RateLimit requests = new RateLimit(new Rate(200, 400), new Rate(500, 1_000));
}
