package io.ringrift.agent.gateway;

import io.ringrift.agent.telemetry.Metrics;
import java.util.concurrent.atomic.LongAdder;

/** What the gateway counts, for metrics. Counts rise only. Thread-safe. */
final class GatewayCounters {
    final LongAdder here = new LongAdder();
    final LongAdder forwarded = new LongAdder();
    final LongAdder received = new LongAdder();
    final LongAdder held = new LongAdder();
    final LongAdder unavailable = new LongAdder();
    final LongAdder unknown = new LongAdder();

    void observe(Metrics metrics) {
        metrics.counter("ringrift_state_local", "State requests that this node handled as leader.", here::sum);
        metrics.counter("ringrift_state_forwarded", "State requests forwarded to the leader.", forwarded::sum);
        metrics.counter("ringrift_state_received", "State requests forwarded to this agent by others.", received::sum);
        metrics.counter("ringrift_state_held", "Attempts that found no leader and were retried.", held::sum);
        metrics.counter(
                "ringrift_state_unavailable", "State requests rejected because there was no leader.", unavailable::sum);
        metrics.counter("ringrift_state_outcome_unknown", "State requests with an unknown outcome.", unknown::sum);
    }
}
