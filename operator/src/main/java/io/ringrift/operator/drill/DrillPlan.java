package io.ringrift.operator.drill;

import io.ringrift.operator.api.DrillsStatus;
import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.rollout.Decision;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What to record about drills, and what to do afterwards.
 *
 * @param status null if the cluster was never asked for a drill
 * @param decision the roll-out's decision, which shows a running drill in its phase and message
 * @param question what to ask the resource's gate hook
 * @param soakSince the start of the soak that a passed drill gives back
 * @param recheck when to decide again if no event comes first
 */
public record DrillPlan(
        DrillsStatus status,
        Decision decision,
        List<Transition> events,
        Probe probe,
        Optional<String> question,
        Optional<String> soakSince,
        Optional<Duration> recheck) {

    /** A request to the agents. Each may be repeated. */
    public enum Probe {
        NONE,
        /** Crash the recorded leader if it still leads under the recorded epoch. */
        CRASH,
        /** Read the replicated state. */
        READ
    }

    /** The roll-out's record with the soak that the cluster had before a passed drill. */
    public RolloutStatus withEarlierSoak(RolloutStatus rollout) {
        return soakSince
                .map(since -> rollout.withHealthySince(since).withSoakRestarted(null))
                .orElse(rollout);
    }
}
