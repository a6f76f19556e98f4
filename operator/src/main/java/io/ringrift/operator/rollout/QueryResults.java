package io.ringrift.operator.rollout;

import io.ringrift.operator.rollout.Gate.Name;
import java.util.Optional;
import java.util.stream.Stream;

/** What Prometheus has lately answered to the queries of {@code spec.rollout.prometheus}. */
public record QueryResults(Result failIf, Result holdWhile) {
    /** For a resource without queries. */
    public static final QueryResults NONE = new QueryResults(Result.UNSET, Result.UNSET);

    /** How a query has ended. */
    public enum Outcome {
        /** The resource has no such query. */
        UNSET,
        /** It returned no series. */
        EMPTY,
        SERIES,
        PENDING,
        ERROR
    }

    /** @param words a sentence that names the query; empty if it has no objection */
    public record Result(Outcome outcome, String words) {
        public static final Result UNSET = new Result(Outcome.UNSET, "");
        public static final Result EMPTY = new Result(Outcome.EMPTY, "");

        private Optional<String> wordsIf(Outcome wanted) {
            return outcome == wanted ? Optional.of(words) : Optional.empty();
        }

        private Optional<Gate> obstacle(Name name) {
            return switch (outcome) {
                case UNSET, EMPTY -> Optional.empty();
                case SERIES -> Optional.of(Gate.wait(name, words));
                case PENDING, ERROR -> Optional.of(Gate.wait(Name.PROMETHEUS_ANSWERS, words));
            };
        }
    }

    /** Why a query cannot be answered. */
    public Optional<String> problem() {
        return Stream.of(failIf, holdWhile)
                .flatMap(result -> result.wordsIf(Outcome.ERROR).stream())
                .findFirst();
    }

    /** Why a step or a soak has failed. */
    Optional<String> failure() {
        return failIf.wordsIf(Outcome.SERIES);
    }

    /** Whether nobody knows what {@code failIf} would say. */
    boolean isUnanswered() {
        return failIf.outcome() == Outcome.PENDING || failIf.outcome() == Outcome.ERROR;
    }

    /** Why a step does not count as verified. */
    Optional<Gate> beforeNextStep() {
        return failIf.obstacle(Name.FAIL_IF);
    }

    /** Why no stage may begin. */
    Optional<Gate> beforeStage() {
        return beforeNextStep().or(() -> holdWhile.obstacle(Name.HOLD_WHILE));
    }
}
