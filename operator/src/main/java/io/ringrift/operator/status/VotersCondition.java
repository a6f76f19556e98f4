package io.ringrift.operator.status;

import io.ringrift.operator.observation.BrokenLinks;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.rollout.UnreachableMembers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The condition of the voters' Raft peers: false where one does not run, or does not reach another. Nothing is missing then, until too many others go as well. */
final class VotersCondition {
    static final String TYPE = "VotersRunning";

    /** One that starts again, or is given the state by the others, is no trouble. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    private VotersCondition() {}

    static void put(Conditions conditions, ClusterObservation seen) {
        if (seen.raftLeader().isEmpty() && seen.brokenLinks().isEmpty()) {
            // Then none of them can take part, and that has a condition of its own.
            conditions.keep(TYPE);
            return;
        }
        boolean lasts = conditions.lasts(TYPE, PATIENCE);
        idle(seen, lasts)
                .ifPresentOrElse(
                        words -> conditions.put(TYPE, lasts ? false : null, "NotRunning", words),
                        () -> conditions.put(TYPE, true, "AllRun", "Raft is running on every reachable voter."));
    }

    /** Where Raft has not run for a while, and why. */
    static Optional<String> lasting(Conditions conditions, ClusterObservation seen) {
        return idle(seen, true).filter(words -> conditions.lasts(TYPE, PATIENCE));
    }

    private static Optional<String> idle(ClusterObservation seen, boolean lasts) {
        return Stream.of(disconnected(seen.brokenLinks(), lasts), notRunning(seen))
                .flatMap(Optional::stream)
                .reduce((first, second) -> first + " " + second);
    }

    private static Optional<String> disconnected(BrokenLinks broken, boolean lasts) {
        if (!lasts && !broken.isEmpty() && broken.areAllOneWay()) {
            return Optional.of("Waiting for Raft to connect " + broken.directions() + ".");
        }
        return broken.isEmpty()
                ? Optional.empty()
                : Optional.of(broken.describe() + ", so the loss of a voter may leave no leader. " + broken.remedy());
    }

    private static Optional<String> notRunning(ClusterObservation seen) {
        Map<String, String> reasons = new TreeMap<>(seen.idleVoters());
        if (seen.brokenLinks().byIsolation()) {
            // These would say that Raft has no leader, only because they do not hear it.
            seen.isolated().forEach(reasons::remove);
        }
        return reasons.isEmpty()
                ? Optional.empty()
                : Optional.of("Raft is not running on "
                        + ClusterConditions.sentence(
                                UnreachableMembers.describe(List.copyOf(reasons.keySet()), reasons))
                        + " The other voters continue as long as they are a majority.");
    }
}
