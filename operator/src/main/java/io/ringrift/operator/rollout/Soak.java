package io.ringrift.operator.rollout;

import io.ringrift.operator.api.Modes;
import io.ringrift.operator.model.Incident;
import io.ringrift.operator.rollout.Decision.Kind;
import io.ringrift.operator.rollout.Decision.Transition;
import io.ringrift.operator.rollout.QueryResults.Outcome;
import io.ringrift.operator.rollout.soak.SoakInput;
import io.ringrift.operator.rollout.soak.SoakLedger;
import io.ringrift.operator.rollout.soak.SoakLedger.Checked;
import io.ringrift.operator.rollout.soak.SoakLimits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Watches the stage that a cluster rests at. The soak starts when all gates hold. It restarts after too many incidents,
 * after too much trouble, and if {@code failIf} objects. It pauses while that query has no answer. It never
 * lowers a stage.
 */
final class Soak {
    /** A trouble that has outlasted its limit by more was not watched: the operator was down. */
    private static final Duration UNWATCHED = Duration.ofMinutes(1);

    /** A running operator gets answers from Prometheus more often than this. */
    private static final Duration BETWEEN_ANSWERS = Duration.ofSeconds(20);

    private final RolloutRequest spec;
    private final SoakInput input;
    private final SoakLimits limits;
    private final QueryResults queries;
    private final Instant now;

    Soak(RolloutRequest spec, SoakInput input, QueryResults queries, Instant now) {
        this.spec = spec;
        this.input = input;
        this.limits = new SoakLimits(spec.soak(), input.maxIncidents());
        this.queries = queries;
        this.now = now;
    }

    /** Takes one look at the cluster. */
    RolloutState follow(RolloutState before, Answers answers, Consumer<Transition> transitions) {
        RolloutState state = judge(before, answers, transitions);
        return state.healthySince()
                .filter(start -> isOn())
                .map(start -> countAnsweredTime(state, start))
                .orElseGet(() -> withChecked(state, Optional.empty()));
    }

    /** Moves the soak's start by the time in which Prometheus did not answer, or no operator asked it. */
    private RolloutState countAnsweredTime(RolloutState state, Instant start) {
        Optional<Checked> recorded =
                state.ledger().checked().filter(known -> !known.until().isBefore(start));
        if (recorded.isEmpty() && !needsAnswers(start)) {
            return withChecked(state, Optional.empty());
        }
        Checked last = recorded.orElseGet(() -> new Checked(now, false));
        Duration age = Duration.between(last.until(), now);
        boolean missed = last.unanswered() || age.compareTo(limits.gap().plus(BETWEEN_ANSWERS)) > 0;
        if (queries.isUnanswered()) {
            boolean justFailed = !missed && queries.failIf().outcome() == Outcome.ERROR && needsAnswers(start);
            return withChecked(state, Optional.of(new Checked(justFailed ? now : last.until(), true)));
        }
        Instant moved = missed ? start.plus(age) : start;
        // Not every answer is recorded, because that takes a write to the API server.
        Checked next = missed || age.compareTo(limits.gap()) >= 0 ? new Checked(now, false) : last;
        return withChecked(
                state.withHealthySince(Optional.of(moved)), needsAnswers(moved) ? Optional.of(next) : Optional.empty());
    }

    private boolean needsAnswers(Instant start) {
        return queries.failIf().outcome() != Outcome.UNSET && now.isBefore(start.plus(spec.soak()));
    }

    private static RolloutState withChecked(RolloutState state, Optional<Checked> checked) {
        return state.withLedger(state.ledger().withChecked(checked));
    }

    private RolloutState judge(RolloutState before, Answers answers, Consumer<Transition> transitions) {
        Optional<String> objection = queries.failure();
        Optional<Instant> restart = answers.passing() && objection.isEmpty() ? Optional.of(now) : Optional.empty();
        if (before.healthySince().isEmpty()) {
            return before.withHealthySince(restart).withUnhealthySince(Optional.empty());
        }
        RolloutState state = count(before, answers);
        Optional<String> why = objection.or(() -> tooManyIncidents(state)).or(() -> tooMuchTrouble(state, answers));
        if (why.isEmpty()) {
            return state;
        }
        int next = Math.min(state.stage() + 1, Math.max(state.stage(), spec.targetStage()));
        if (isOn() || next > state.stage()) {
            Kind kind = isOn() ? Kind.FAILED : Kind.PROGRESS;
            transitions.accept(new Transition(kind, "SoakRestarted", why.get(), state.stage(), next));
        }
        return state.soakingFrom(restart).withSoakRestarted(why);
    }

    /** Why the next stage cannot begin, however long this one has soaked. */
    Optional<String> obstacle(RolloutState state, Answers answers) {
        return answers.complaint().or(() -> missingVoters(state, state.stage() + 1));
    }

    /** What has happened to the soak so far, to be appended to a message. */
    String history(RolloutState state) {
        List<Incident> incidents = incidents(state);
        return (incidents.isEmpty() ? "" : "; " + SoakLedger.describe(incidents))
                + state.soakRestarted()
                        .map(why -> "; the soak restarted: " + why)
                        .orElse("");
    }

    private boolean isOn() {
        return spec.soak().isPositive();
    }

    private RolloutState count(RolloutState state, Answers answers) {
        SoakLedger ledger = state.ledger();
        if (!spec.drill()) {
            ledger = ledger.with(input, state.healthySince().orElseThrow(), limits);
        }
        // Without a soak, healthySince says only since when the gates hold, which a retry and a drill rely on.
        boolean planned = isOn() && (spec.drill() || ledger.isPlanned(now));
        if (!answers.passing() && !planned) {
            return state.withLedger(ledger)
                    .withUnhealthySince(state.unhealthySince().or(() -> Optional.of(now)));
        }
        Instant watchedFrom = now.minus(limits.longestTrouble()).minus(UNWATCHED);
        Optional<Instant> began = state.unhealthySince().filter(watchedFrom::isBefore);
        if (began.isPresent() && !planned) {
            ledger = ledger.withTrouble(began.get(), now, countsFrom(state));
        }
        return state.withLedger(ledger).withUnhealthySince(Optional.empty());
    }

    private Optional<String> tooManyIncidents(RolloutState state) {
        List<Incident> incidents = incidents(state);
        return incidents.size() > limits.maxIncidents()
                ? Optional.of(incidents.size() + (incidents.size() == 1 ? " incident" : " incidents")
                        + ", but spec.rollout.maxIncidents is " + limits.maxIncidents() + " ("
                        + incidents.getLast().describe() + ")")
                : Optional.empty();
    }

    private Optional<String> tooMuchTrouble(RolloutState state, Answers answers) {
        Optional<Duration> current = state.unhealthySince().map(since -> Duration.between(since, now));
        if (current.filter(time -> time.compareTo(limits.longestTrouble()) >= 0).isPresent()) {
            return answers.complaint().or(() -> Optional.of("the cluster was not healthy"));
        }
        Duration total = state.ledger().unhealthyAfter(countsFrom(state)).plus(current.orElse(Duration.ZERO));
        if (total.compareTo(limits.totalTrouble()) <= 0) {
            return Optional.empty();
        }
        Optional<String> cause = incidents(state).reversed().stream()
                .findFirst()
                .map(Incident::describe)
                .or(answers::complaint);
        return Optional.of("the cluster was unhealthy for more than "
                + limits.totalTrouble().toSeconds() + " s in total"
                + cause.map(words -> " (" + words + ")").orElse(""));
    }

    private List<Incident> incidents(RolloutState state) {
        return state.ledger().incidentsAfter(countsFrom(state));
    }

    private Instant countsFrom(RolloutState state) {
        return SoakLedger.countsFrom(state.healthySince().orElse(now), limits, now);
    }

    /** A group is founded by all of its voters, and a stage at which Raft decides must survive the loss of one more. */
    Optional<String> missingVoters(RolloutState state, int stage) {
        boolean founds = spec.ladder().get(stage).raftEnabled()
                && !spec.ladder().get(stage - 1).raftEnabled();
        List<String> missing =
                state.voters().stream().filter(spec.absent()::containsKey).toList();
        // Raft has to run before it can replace them.
        if (2 * missing.size() < state.voters().size() && missing.stream().noneMatch(spec.voters()::contains)) {
            return Optional.empty();
        }
        boolean needsSpare = stage >= Modes.FIRST_RAFT_STAGE
                && state.voters().size() >= 3
                && spec.ladder().get(stage).raftDecides();
        return (founds || needsSpare) && !missing.isEmpty()
                ? Optional.of("Raft needs every voter " + (founds ? "to begin; " : "to survive the next fault; ")
                        + UnreachableMembers.describe(missing, spec.absent()))
                : Optional.empty();
    }
}
