package io.ringrift.agent.api.tokens;

import io.ringrift.agent.gateway.api.StateApi;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.StateRequest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Supplier;

/** Tells the leader which workers with a limited token this agent has heard. On the REST server's event loop only. */
public final class WorkerReports {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final int MAX_PER_INTERVAL = 1_000;

    private final StateApi state;
    private final Supplier<Duration> clock;

    /** Oldest first. */
    private final SequencedMap<String, Duration> reportedAt = new LinkedHashMap<>();

    public WorkerReports(StateApi state, Supplier<Duration> clock) {
        this.state = state;
        this.clock = clock;
    }

    /** Nobody waits for the report. If it is lost, the next one replaces it. */
    void heard(String node) {
        Duration now = clock.get();
        while (!reportedAt.isEmpty()
                && now.minus(reportedAt.firstEntry().getValue()).compareTo(INTERVAL) >= 0) {
            reportedAt.pollFirstEntry();
        }
        if (reportedAt.size() < MAX_PER_INTERVAL && reportedAt.putIfAbsent(node, now) == null) {
            state.ask(StateRequest.of(new QueueCommands.Heard(node)));
        }
    }
}
