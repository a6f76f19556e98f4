package io.ringrift.operator.rollout;

import io.ringrift.operator.rollout.Gate.Name;
import io.ringrift.operator.rollout.Gate.Verdict;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the cluster answered to every question of a step.
 *
 * @param reached everybody who can be reached runs what was handed out; the others find it when they are back
 */
record Answers(List<Gate> gates, boolean reached) {
    Answers {
        gates = List.copyOf(gates);
    }

    /** The same with one more. */
    Answers with(Gate gate) {
        return new Answers(Stream.concat(gates.stream(), Stream.of(gate)).toList(), reached);
    }

    /** Every gate holds. */
    boolean passing() {
        return gates.stream().allMatch(gate -> gate.verdict() == Verdict.PASS);
    }

    /** Some gate says no. */
    boolean failing() {
        return failed().findAny().isPresent();
    }

    /** Everybody runs what was handed out. */
    boolean acknowledged() {
        return gates.stream().anyMatch(gate -> gate.name() == Name.ACKNOWLEDGED && gate.verdict() == Verdict.PASS);
    }

    /** An agent refused its configuration, which time does not mend. */
    boolean refused() {
        return failed().anyMatch(gate -> gate.name() == Name.ACKNOWLEDGED);
    }

    /** All evidence; empty while every gate holds. */
    Optional<String> complaint() {
        return join(gates.stream(), Gate::evidence);
    }

    /** The evidence of what says no, for whatever is only waited for is no reason. */
    Optional<String> objection() {
        return join(failed(), Answers::named);
    }

    /** All evidence, with the names of the gates. */
    Optional<String> namedComplaint() {
        return join(gates.stream(), Answers::named);
    }

    /** The live page finds the gates of a recorded failure by this suffix. */
    private static String named(Gate gate) {
        return gate.evidence() + " (gate " + gate.name().word() + ")";
    }

    private Stream<Gate> failed() {
        return gates.stream().filter(gate -> gate.verdict() == Verdict.FAIL);
    }

    private static Optional<String> join(Stream<Gate> gates, Function<Gate, String> words) {
        String all = gates.filter(gate -> !gate.evidence().isEmpty()).map(words).collect(Collectors.joining("; "));
        return all.isEmpty() ? Optional.empty() : Optional.of(all);
    }
}
