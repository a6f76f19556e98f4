package io.ringrift.operator.rollout;

import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.rollout.Gate.Verdict;
import java.util.List;
import java.util.function.Predicate;

/**
 * Says which gates are known to hold, and which fail. A gate judges only the agents that answer, so that a dead member
 * holds up no roll-out. Such a pass is not reported if it says nothing about the cluster. Pure.
 *
 * @param established whether the cluster has run, and is not starting or stopping on purpose
 * @param stateLost whether the status shows a loss of the replicated state
 */
public record GateReport(Decision decision, ClusterObservation seen, boolean established, boolean stateLost) {
    /** Keeps the last report if nothing was judged. */
    public RolloutStatus addTo(RolloutStatus rollout) {
        return decision.gates().isEmpty()
                ? rollout
                : rollout.withPassing(names(this::holds)).withFailing(names(this::fails));
    }

    private List<String> names(Predicate<Gate> wanted) {
        return decision.gates().stream()
                .filter(wanted)
                .map(gate -> gate.name().word())
                .toList();
    }

    private boolean holds(Gate gate) {
        return gate.verdict() == Verdict.PASS
                && hasMajority(gate)
                && switch (gate.name()) {
                    case ACKNOWLEDGED, MODES ->
                        answering(seen.members()) == seen.members().size();
                    case ONE_LEADER -> seen.leader().flatMap(seen::report).isPresent();
                    case VOTERS_CAUGHT_UP -> answering(voters()) == voters().size();
                    case DATA_INTACT -> !stateLost;
                    default -> true;
                };
    }

    /** Waiting does not help a gate that lacks a majority. */
    private boolean fails(Gate gate) {
        return switch (gate.verdict()) {
            case PASS -> false;
            case WAIT -> established && gate.name().asksAgents() && !hasMajority(gate);
            case FAIL -> !decision.settling();
        };
    }

    private boolean hasMajority(Gate gate) {
        List<String> asked = switch (gate.name()) {
            case RAFT_AVAILABLE, VOTERS_CAUGHT_UP, DATA_INTACT -> voters();
            default -> seen.members();
        };
        return 2 * answering(asked) > asked.size();
    }

    private List<String> voters() {
        return decision.assignment().base().voters();
    }

    private long answering(List<String> members) {
        return members.stream()
                .filter(member -> seen.report(member).isPresent())
                .count();
    }
}
