package io.ringrift.operator.observation;

import io.ringrift.operator.model.Incident;
import java.util.List;

/**
 * The incidents that one agent has seen since it started. Equality is by count alone: the times are derived from ages,
 * so they differ a little with each poll, which must not look like news.
 */
public record AgentIncidents(long count, List<Incident> latest) {
    public AgentIncidents {
        latest = List.copyOf(latest);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AgentIncidents incidents && incidents.count == count;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(count);
    }
}
