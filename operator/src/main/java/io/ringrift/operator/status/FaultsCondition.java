package io.ringrift.operator.status;

import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.Fault;
import java.util.List;
import java.util.Optional;

/** The condition that is false while an agent reports a partial failure, even if the cluster works around it. */
final class FaultsCondition {
    static final String TYPE = "FaultFree";
    static final String REASON = "FaultDetected";

    private static final int MAX_SHOWN = 4;

    private FaultsCondition() {}

    static void put(Conditions conditions, ClusterObservation seen) {
        describe(seen)
                .ifPresentOrElse(
                        words -> conditions.put(TYPE, false, REASON, words),
                        () -> conditions.put(TYPE, true, "NoneReported", "No agent reports a faulty link or disk."));
    }

    static Optional<String> describe(ClusterObservation seen) {
        List<String> messages = seen.reports().stream()
                .flatMap(report -> report.faults().stream())
                .map(Fault::message)
                .distinct()
                .sorted()
                .toList();
        String more = messages.size() > MAX_SHOWN ? " The metric ringrift_fault lists more." : "";
        return messages.stream()
                .limit(MAX_SHOWN)
                .reduce((first, next) -> first + " " + next)
                .map(shown -> shown + more);
    }
}
