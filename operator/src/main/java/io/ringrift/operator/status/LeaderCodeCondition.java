package io.ringrift.operator.status;

import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.observation.AgentReport;
import java.util.Optional;

/**
 * The condition that is false while the leader's code does not run, and absent otherwise. No other condition follows
 * it, because a release is what repairs a program.
 */
final class LeaderCodeCondition {
    private static final String TYPE = "LeaderCodeRunning";
    private static final String REASON = "LeaderCodeStopped";

    private LeaderCodeCondition() {}

    static void put(Conditions conditions, Facts facts) {
        Optional<AgentReport> leader = leader(facts);
        if (leader.isEmpty() && !facts.isScaledToZero()) {
            // One missed answer must not cause a second Event.
            conditions.keep(TYPE);
        }
        leader.flatMap(AgentReport::stoppedCode).ifPresent(words -> conditions.put(TYPE, false, REASON, words));
    }

    /** What to say of a cluster that has no other problem. */
    static Optional<String> remark(Facts facts) {
        return leader(facts)
                .flatMap(AgentReport::stoppedCode)
                .map(_ ->
                        "The agents are healthy, but the leader's code does not run; see the condition " + TYPE + ".");
    }

    static Optional<Transition> event(RingRiftClusterStatus before, RingRiftClusterStatus after) {
        return Health.find(after.conditions(), TYPE)
                .filter(_ -> Health.find(before.conditions(), TYPE).isEmpty())
                .map(condition -> new Transition(true, REASON, condition.getMessage()));
    }

    private static Optional<AgentReport> leader(Facts facts) {
        return facts.observation().leader().flatMap(facts.observation()::report);
    }
}
