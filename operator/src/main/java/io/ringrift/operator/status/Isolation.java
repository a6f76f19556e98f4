package io.ringrift.operator.status;

import io.ringrift.operator.api.PortsSpec;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import java.util.List;
import java.util.Optional;

/** Agents that answer the operator but do not hear each other, as in a namespace that denies outgoing traffic by default. Pure. */
final class Isolation {
    private Isolation() {}

    /** What to do about it, in sentences that also hold for the first moment of an ordinary start; empty where any agent hears another. */
    static Optional<String> advice(ClusterObservation seen, PortsSpec ports) {
        List<AgentReport> reports = seen.reports();
        return reports.size() > 1 && reports.stream().allMatch(Isolation::isAlone)
                ? Optional.of("No agent can reach another. If this persists, check that DNS works, and that no"
                        + " NetworkPolicy blocks DNS or traffic between these pods on TCP " + ports.http()
                        + " and " + ports.raft() + " and UDP " + ports.swim() + ".")
                : Optional.empty();
    }

    private static boolean isAlone(AgentReport report) {
        return report.view().entrySet().stream()
                .noneMatch(member -> !member.getKey().equals(report.nodeId())
                        && member.getValue().equals("ALIVE"));
    }
}
