package io.ringrift.agent.raft;

import io.ringrift.agent.faults.Fault;
import java.util.List;
import java.util.stream.Stream;

/**
 * @param faults the voters' slow disks and packet loss that this voter knows of, and its own damaged files
 * @param successors the nodes to one of which this leader should hand over now; usually none
 */
public record HealthAssessment(List<Fault> faults, List<String> successors) {
    public static final HealthAssessment NONE = new HealthAssessment(List.of(), List.of());

    public HealthAssessment with(Fault fault) {
        return new HealthAssessment(
                Stream.concat(faults.stream(), Stream.of(fault)).toList(), successors);
    }

    public boolean isFaulty(String nodeId) {
        return faults.stream().anyMatch(fault -> fault.member().equals(nodeId));
    }
}
