package io.ringrift.operator.rollout;

import static io.ringrift.operator.rollout.SimulatedAgents.NODES;

import io.ringrift.operator.api.Phase;
import io.ringrift.operator.model.Incident;
import io.ringrift.operator.rollout.RolloutRequest.Directive;
import io.ringrift.operator.rollout.soak.PodsState;
import io.ringrift.operator.rollout.soak.SoakInput;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A cluster that does as it is told after a second, with faults switched on by hand. */
final class Script {
    final SimulatedAgents agents = new SimulatedAgents();
    Set<String> obeying = Set.copyOf(NODES);
    Instant now = Instant.parse("2026-01-01T00:00:00Z");
    Instant asked = now;
    int target;
    long specGeneration = 1;
    long scalings;
    List<String> nodes = NODES;
    Map<String, String> absent = Map.of();
    String content = "plain";
    List<String> voters = List.of("n-0", "n-1", "n-2");
    boolean raftHasRun;
    boolean neverRan;
    boolean foreignWorkload;
    boolean shortOfCpu;
    Optional<String> tooOld = Optional.empty();
    Duration soak = Duration.ZERO;
    Duration returnWithin = Duration.ofDays(7);
    boolean automaticRollback = true;
    Directive directive = Directive.NONE;
    Optional<HookVerdict> consent = Optional.empty();
    final List<Incident> incidents = new ArrayList<>();
    final List<Instant> planned = new ArrayList<>();
    QueryResults queries = QueryResults.NONE;
    PodsState pods = PodsState.SETTLED;
    Decision last;
    List<NodeReport> lastReports = List.of();
    final List<String> story = new ArrayList<>();
    RolloutState state = RolloutState.initial();

    RolloutRequest spec() {
        return new RolloutRequest(
                specGeneration + scalings,
                "wish-" + specGeneration,
                target,
                content,
                agents.ladder,
                voters,
                raftHasRun,
                neverRan,
                foreignWorkload,
                nodes,
                absent,
                agents.epoch,
                soak,
                Duration.ofSeconds(30),
                List.of(Step.parse("1"), Step.parse("50%"), Step.parse("100%")),
                Duration.ofMinutes(10),
                automaticRollback,
                directive,
                consent,
                returnWithin,
                false,
                shortOfCpu,
                List.of(),
                tooOld);
    }

    Decision step() {
        lastReports = nodes.stream()
                .filter(node -> !absent.containsKey(node))
                .map(agents::report)
                .toList();
        asked = now;
        last = RolloutEngine.next(state, spec(), lastReports, new SoakInput(incidents, planned, 5, pods), queries, now);
        state = last.state();
        neverRan &= state.stage() == 0
                && state.failure().isEmpty()
                && state.healthySince().isEmpty();
        obeying.stream()
                .filter(node -> !absent.containsKey(node))
                .forEach(node -> agents.give(node, last.assignment()));
        agents.settle();
        last.transitions().forEach(transition -> story.add(transition.reason()));
        now = now.plusSeconds(1);
        return last;
    }

    Decision until(Phase phase) {
        for (int i = 0; i < 2_000; i++) {
            if (step().phase() == phase) {
                return last;
            }
        }
        throw new AssertionError("never " + phase + ": " + last);
    }

    /** Until it rests at that stage. */
    void settleAt(int stage) {
        target = stage;
        for (int i = 0; i < 2_000; i++) {
            step();
            if (last.phase() == Phase.STABLE
                    && last.state().stage() == stage
                    && last.state().move().isEmpty()) {
                return;
            }
        }
        throw new AssertionError("never at stage " + stage + ": " + last);
    }

    /** Until the message says so. */
    void untilMessage(String words) {
        for (int i = 0; i < 2_000; i++) {
            if (step().message().contains(words)) {
                return;
            }
        }
        throw new AssertionError("never \"" + words + "\": " + last);
    }

    void settle() {
        until(Phase.STABLE);
    }
}
