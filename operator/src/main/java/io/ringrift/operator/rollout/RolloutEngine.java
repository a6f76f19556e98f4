package io.ringrift.operator.rollout;

import io.ringrift.operator.api.Phase;
import io.ringrift.operator.rollout.Decision.Kind;
import io.ringrift.operator.rollout.Decision.Transition;
import io.ringrift.operator.rollout.RolloutRequest.Directive;
import io.ringrift.operator.rollout.RolloutState.Direction;
import io.ringrift.operator.rollout.RolloutState.Move;
import io.ringrift.operator.rollout.soak.SoakInput;
import io.ringrift.operator.rollout.soak.SoakLimits;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Walks a cluster one stage at a time towards where the user wants it, and back. A pure function: the same state, wish,
 * reports and time always give the same decision, and asking again with its outcome changes nothing.
 *
 * <p>Going up is gated: soak, then step by step, each verified. Going down reaches everybody at once. A step that fails goes
 * back to the last good stage and is tried again after a delay, or when the user changes what it may have depended on.
 *
 * <p>A new cluster has nothing to protect: it starts at its stage in one step, under the same gates.
 *
 * <p>Members that cannot be reached hold up nobody: whoever comes back finds its configuration where it is mounted.
 */
public final class RolloutEngine {
    /** How often to look again while time alone can change the answer. */
    private static final Duration WATCHFUL = Duration.ofSeconds(1);

    private final RolloutRequest spec;
    private final Ascent ascent;
    private final Startup startup;
    private final QuickReturn returns;
    private final Soak soak;
    private final Retry retry;
    private final Downtime downtime;
    private final VoterChanges voters;
    private final QueryResults queries;
    private final Collection<NodeReport> reports;
    private final Instant now;
    private final List<Transition> transitions = new ArrayList<>();
    private boolean directiveDone;

    private RolloutEngine(
            RolloutRequest spec, Collection<NodeReport> reports, SoakInput input, QueryResults queries, Instant now) {
        this.spec = spec;
        this.ascent = new Ascent(spec);
        this.startup = new Startup(spec, reports);
        this.returns = new QuickReturn(spec, now);
        this.soak = new Soak(spec, input, queries, now);
        this.retry = new Retry(spec, input.pods());
        this.downtime = new Downtime(spec, input.pods(), now);
        this.voters = new VoterChanges(spec, reports, now, transitions::add);
        this.queries = queries;
        this.reports = reports;
        this.now = now;
    }

    /** Decides what to do now. */
    public static Decision next(
            RolloutState state,
            RolloutRequest spec,
            Collection<NodeReport> reports,
            SoakInput input,
            QueryResults queries,
            Instant now) {
        return new RolloutEngine(spec, reports, input, queries, now).decide(state);
    }

    /**
     * What was decided last, for as long as nobody can say how the cluster is: it is handed out again and nothing is judged. Another
     * content gets another number even then, because no number may stand for two contents.
     */
    public static Decision hold(RolloutState state, RolloutRequest spec, Instant now) {
        RolloutEngine engine = new RolloutEngine(spec, List.of(), SoakInput.CALM, QueryResults.NONE, now);
        RolloutState current = new Renumbering(spec).follow(state, engine.voters.current(state, false));
        return engine.decision(
                current,
                engine.assignment(current),
                Phase.PENDING,
                "waiting for the agents' status",
                new Answers(List.of(), false),
                Optional.empty());
    }

    private Decision decide(RolloutState before) {
        boolean unfounded =
                before.isStarting() && startup.lacksFounder(before.move().get());
        RolloutState state = followPause(retry.follow(forgetFailure(before)));
        state = voters.recall(new Renumbering(spec).follow(state, voters.current(state, unfounded)));
        if (spec.neverRan() && !downtime.isOn() && state.move().isEmpty() && state.stage() == 0 && target(state) > 0) {
            state = state.withMove(
                    Optional.of(Move.of(Direction.START, 0, 0, state.generation(), state.voters(), now)));
        }
        if (spec.directive() == Directive.ABORT) {
            directiveDone = true;
            state = abort(state.withFailedSince(Optional.empty()));
        }
        int target = target(state);
        if (downtime.isOn() && !goesDown(state, target)) {
            return awaitPods(state);
        }
        if (state.isStarting() && target > 0) {
            directiveDone |= spec.directive() == Directive.PROMOTE;
            return start(state, target);
        }
        if (state.isStarting() && state.heading() == 0) {
            state = state.withMove(Optional.empty());
        }
        Optional<String> superseded = voters.superseded(state);
        if (target < state.heading()) {
            state = goDown(state, target, spec.whyDown(target));
        } else if (superseded.isPresent()) {
            state = goDown(state, state.stage(), superseded.get());
        } else if (awaitsNewerAgents(state, target)) {
            return awaitNewerAgents(state);
        } else if (state.move().isEmpty() && state.failedGeneration().isEmpty() && voters.differ(state)) {
            if (state.pausedSince().isPresent()) {
                return held(state, assignment(state));
            }
            state = changeVoters(state);
        } else if (state.move().isEmpty() && target > state.stage()) {
            return soak(state, target);
        }
        // There is no soak to skip, but a retry that is asked for during a rollback follows it.
        boolean rollsBack = state.move().isPresent()
                && !state.goesUp()
                && state.failedGeneration().isPresent();
        directiveDone |= spec.directive() == Directive.PROMOTE && !rollsBack;
        if (state.move().isEmpty()) {
            return rest(state);
        }
        return state.goesUp() ? climb(state) : descend(state);
    }

    // ---------------------------------------------------------------- what the user asks

    /** A wish that was edited, or that somebody asks for once more, is tried again; another number of members makes it none. */
    private RolloutState forgetFailure(RolloutState state) {
        if (state.failedGeneration().isEmpty()) {
            return state;
        }
        boolean same = state.failedWish()
                .map(spec.wish()::equals)
                .orElse(state.failedGeneration().getAsLong() == spec.generation());
        boolean once = spec.directive() == Directive.PROMOTE && state.move().isEmpty();
        // Scaling back can take away the change of voters that failed.
        boolean moot = state.move().isEmpty() && spec.targetStage() <= state.stage() && !voters.differ(state);
        return same && !once && !moot ? state : retry.begin(state, transitions::add);
    }

    /** A step goes back. Between steps the cluster stays where it is, or where it is going down to. */
    private RolloutState abort(RolloutState state) {
        String reason = "aborted by annotation";
        if (state.goesUp() || state.isStarting()) {
            return rollBack(state, reason, Optional.empty());
        }
        boolean wouldGoOn = spec.targetStage() > state.heading() || voters.differ(state);
        if (!wouldGoOn || state.failedGeneration().isPresent()) {
            return state;
        }
        transitions.add(new Transition(Kind.FAILED, "RolloutAborted", reason, state.heading(), spec.targetStage()));
        return state.withFailure(spec, reason, Optional.empty());
    }

    private RolloutState followPause(RolloutState state) {
        boolean paused = spec.directive() == Directive.PAUSE;
        if (paused && state.pausedSince().isEmpty()) {
            String limit = spec.foreignWorkload() ? "; this does not stop a rolling update of the StatefulSet" : "";
            transitions.add(
                    progress("RolloutPaused", "paused by annotation" + limit, state.stage(), spec.targetStage()));
            return state.withPausedSince(Optional.of(now));
        }
        if (!paused && state.pausedSince().isPresent()) {
            Duration held = Duration.between(state.pausedSince().get(), now);
            transitions.add(progress("RolloutResumed", "resumed", state.stage(), spec.targetStage()));
            RolloutState resumed = state.withPausedSince(Optional.empty());
            return resumed.withMove(state.move().map(move -> move.resumedAfter(held)));
        }
        return state;
    }

    /** The stage to walk to: after a failure, only a retry goes beyond the last good one. */
    private int target(RolloutState state) {
        return state.failedGeneration().isPresent() && !state.goesUp()
                ? Math.min(spec.targetStage(), state.lastGoodStage())
                : spec.targetStage();
    }

    // ---------------------------------------------------------------- resting and soaking

    /** The way down needs no pods, so a stopped cluster starts at a stage that was lowered meanwhile. */
    private boolean goesDown(RolloutState state, int target) {
        return !state.isStarting()
                && (target < state.heading()
                        || voters.superseded(state).isPresent()
                        || (state.move().isPresent() && !state.goesUp()));
    }

    private Decision awaitPods(RolloutState state) {
        Assignment assignment = assignment(state);
        Answers answers = ask(assignment);
        return decision(
                downtime.hold(state),
                assignment,
                Phase.PENDING,
                downtime.describe(state, answers),
                answers,
                Optional.empty());
    }

    /** A step that has begun is finished, because no pod is replaced during one, and only that brings newer agents. */
    private boolean awaitsNewerAgents(RolloutState state, int target) {
        return spec.tooOld().isPresent()
                && state.move().isEmpty()
                && state.failedGeneration().isEmpty()
                && state.pausedSince().isEmpty()
                && (target > state.stage() || voters.differ(state));
    }

    private Decision awaitNewerAgents(RolloutState state) {
        Assignment assignment = assignment(state);
        Answers answers = ask(assignment);
        String change = voters.differ(state) ? "the change of voters" : "stage " + (state.stage() + 1);
        String message = change + " waits: the " + spec.tooOld().orElseThrow();
        RolloutState seen = soak.follow(state, answers, transitions::add);
        return decision(seen, assignment, Phase.SOAKING, message, answers, Optional.empty());
    }

    private Decision rest(RolloutState state) {
        Assignment assignment = assignment(state);
        Answers answers = ask(assignment);
        RolloutState seen = soak.follow(state, answers, transitions::add);
        if (state.failedGeneration().isPresent()) {
            return awaitRetry(seen, answers);
        }
        Phase phase = answers.acknowledged() ? Phase.STABLE : Phase.PENDING;
        String message = answers.complaint().orElse("at stage " + state.stage() + voters.postponed(state));
        return decision(seen, assignment, phase, message, answers, Optional.empty());
    }

    /**
     * Only another attempt shows whether the cause of a failure has gone. The failure stays recorded until one succeeds,
     * so that its alert does not end and fire again with each attempt.
     */
    private Decision awaitRetry(RolloutState state, Answers answers) {
        Optional<Instant> due = RetrySchedule.next(state, returns.soak(state))
                .filter(any -> state.pausedSince().isEmpty() && spec.tooOld().isEmpty());
        boolean mayRetry = due.filter(time -> !now.isBefore(time)).isPresent() && answers.passing();
        int next = state.stage() + 1;
        if (mayRetry && voters.differ(state)) {
            return climb(changeVoters(state));
        }
        Answers shown = answers;
        if (mayRetry
                && next <= spec.targetStage()
                && soak.obstacle(state, answers).isEmpty()) {
            Optional<Gate> withheld = beforeStage(state, next);
            if (withheld.isEmpty()) {
                return climb(goUp(state, next));
            }
            shown = answers.with(withheld.get());
        }
        String byItself = due.map(time -> wholeSecond(time) + ", or until ")
                .orElse(
                        state.failedSince().isPresent() && state.pausedSince().isEmpty()
                                ? "the cluster is healthy, or "
                                : "");
        String outcome = state.failedSince().isPresent() ? "rolled back to stage " + state.stage() + ": " : "";
        String message = outcome + state.failure().orElse("it failed") + "; stage " + spec.targetStage()
                + " will not be retried until " + byItself
                + "the resource changes, or its annotation ringrift.io/rollout is set to promote";
        Optional<Duration> recheck = due.map(time -> now.isBefore(time) ? Duration.between(now, time) : WATCHFUL);
        return decision(state, assignment(state), Phase.DEGRADED, message, shown, recheck);
    }

    private Decision soak(RolloutState state, int target) {
        Assignment assignment = assignment(state);
        Answers answers = ask(assignment);
        RolloutState seen = state.awaitsPods() ? state : soak.follow(state, answers, transitions::add);
        if (seen.pausedSince().isPresent()) {
            return held(seen, assignment);
        }
        int next = state.stage() + 1;
        if (state.awaitsPods()) {
            return decision(
                    seen, assignment, Phase.SOAKING, "stage " + next + Retry.WAITING, answers, Optional.of(WATCHFUL));
        }
        Optional<String> missing = soak.obstacle(state, answers);
        if (missing.isPresent()) {
            String message = "stage " + next + " waits for a healthy cluster: " + missing.get();
            return decision(seen, assignment, Phase.SOAKING, message, answers, Optional.of(WATCHFUL));
        }
        boolean promoted = spec.directive() == Directive.PROMOTE;
        // With all gates passing, only failIf keeps the soak from starting.
        Duration wait = SoakLimits.delaysNextStage(state.stage()) ? returns.soak(state) : Duration.ZERO;
        Instant until = seen.healthySince().map(since -> since.plus(wait)).orElse(now);
        if (promoted || !now.isBefore(until)) {
            Optional<Gate> withheld = beforeStage(seen, next);
            if (withheld.isPresent()) {
                return waitFor(withheld.get(), next, seen, answers);
            }
            directiveDone |= promoted;
            return climb(goUp(seen, next));
        }
        String message = "stage " + next + " of " + target + " not before " + wholeSecond(until) + soak.history(seen)
                + "; to go on sooner, shorten spec.rollout.soak, or set the annotation ringrift.io/rollout to promote";
        return decision(seen, assignment, Phase.SOAKING, message, answers, Optional.of(Duration.between(now, until)));
    }

    private Optional<Gate> beforeStage(RolloutState state, int stage) {
        return returns.queries(state, stage, queries).beforeStage().or(() -> withheld(state));
    }

    private Decision waitFor(Gate gate, int stage, RolloutState state, Answers answers) {
        String message = "stage " + stage + " waits: " + gate.evidence();
        return decision(state, assignment(state), Phase.SOAKING, message, answers.with(gate), Optional.of(WATCHFUL));
    }

    /** What people read needs no fractions. Rounded up, so that it is not said too early. */
    private static Instant wholeSecond(Instant instant) {
        return instant.plusNanos(999_999_999).truncatedTo(ChronoUnit.SECONDS);
    }

    // ---------------------------------------------------------------- the start of a new cluster

    /** Follows every edit of the stage for as long as the start lasts. */
    private Decision start(RolloutState before, int wanted) {
        int target = spec.tooOld().isPresent() && before.heading() > 0 ? Math.min(wanted, before.heading()) : wanted;
        Optional<Gate> obstacle = target > before.heading()
                ? startup.premature(target, before.voters()).or(() -> withheld(before))
                : Optional.empty();
        RolloutState state = before;
        if (target != before.heading() && obstacle.isEmpty()) {
            transitions.add(progress("StageStarted", "starting at stage " + target, 0, target));
            state = begin(before, Direction.START, target, Optional.empty());
        }
        Answers answers = ask(assignment(state));
        if (state.heading() == 0) {
            return waitFor(obstacle.orElseThrow(), target, state, answers);
        }
        return verifyStart(state, answers, obstacle.map(answers::with).orElse(answers));
    }

    /** @param shown the answers, and what keeps the cluster from a stage that was raised during the start */
    private Decision verifyStart(RolloutState state, Answers answers, Answers shown) {
        Move move = state.move().get();
        Assignment assignment = assignment(state);
        Optional<String> missing = startup.missing(move.to(), move.voters());
        if (missing.isPresent()) {
            // The step has not begun: its deadline does not run, and the record does not change with each look.
            RolloutState waiting = state.withMove(Optional.of(move.atStep(0, move.started())));
            String message = ascent.describe(move) + ": " + missing.get();
            return decision(waiting, assignment, Phase.PENDING, message, shown, Optional.empty());
        }
        Move judged = (move.stepSince().equals(move.started()) ? move.withStepSince(now) : move)
                .judged(
                        since(answers.passing(), move.passingSince()),
                        since(answers.failing() && startup.shouldHaveSettled(), move.failingSince()));
        RolloutState seen = state.withMove(Optional.of(judged));
        if (answers.passing() && elapsed(judged.passingSince().get(), spec.briefVerify())) {
            return arrive(seen, judged);
        }
        if (state.pausedSince().isPresent() && !answers.passing()) {
            return held(seen, assignment);
        }
        Optional<String> failure = failure(judged, answers, QueryResults.NONE);
        if (failure.isPresent()) {
            return fail(seen, failure.get(), answers);
        }
        String message = describeCalmly(judged, answers, spec.briefVerify());
        return decision(seen, assignment, Phase.VERIFYING, message, shown, recheck(judged, spec.briefVerify()))
                .withSettling(isSettling(judged));
    }

    // ---------------------------------------------------------------- up

    private RolloutState goUp(RolloutState state, int to) {
        transitions.add(progress("StageStarted", "rolling out stage " + to, state.stage(), to));
        return begin(state, Direction.UP, to, Optional.empty());
    }

    private RolloutState changeVoters(RolloutState state) {
        return voters.begin(begin(state, Direction.UP, state.stage(), Optional.empty()));
    }

    private RolloutState begin(RolloutState state, Direction direction, int to, Optional<String> reason) {
        long generation = state.generation() + 1;
        boolean up = direction == Direction.UP;
        int from = up || direction == Direction.START ? state.stage() : state.heading();
        Move move = Move.of(direction, from, to, generation, state.voters(), now)
                .withBaseGeneration(up ? state.generation() : generation)
                .withReason(reason);
        return returns.begin(state, move).withGeneration(generation);
    }

    private Decision climb(RolloutState state) {
        Move move = state.move().get();
        Assignment assignment = assignment(state);
        Answers answers = ask(assignment, Ascent.changesVoters(move));
        if (state.pausedSince().isPresent()) {
            return held(state, assignment);
        }
        // A change of voters may be a repair.
        QueryResults asked =
                Ascent.changesVoters(move) ? QueryResults.NONE : returns.queries(state, move.to(), queries);
        boolean passing = answers.passing();
        if (passing && asked.isUnanswered()) {
            return awaitPrometheus(state, answers.with(asked.beforeNextStep().orElseThrow()));
        }
        Move judged = move.judged(since(passing, move.passingSince()), since(answers.failing(), move.failingSince()));
        RolloutState seen = state.withMove(Optional.of(judged));
        Duration verify = ascent.changesNothing(move) ? Duration.ZERO : returns.verify(state, move);
        Optional<String> failure = failure(judged, answers, asked);
        if (failure.isPresent() && ascent.followsScaleIn(state, judged)) {
            String message = describe(move, answers, verify) + "; " + ascent.afterScaleIn(state);
            return decision(seen, assignment, Phase.PENDING, message, answers, Optional.empty());
        }
        if (failure.isPresent()) {
            return fail(seen, failure.get(), answers);
        }
        if (passing && elapsed(judged.passingSince().get(), verify)) {
            Optional<Gate> withheld = Optional.of(move.to())
                    .filter(to -> to > move.from())
                    .flatMap(to -> soak.missingVoters(seen, to))
                    .map(why -> Gate.wait(Gate.Name.VOTERS_CAUGHT_UP, why))
                    .or(() -> ascent.isLast(judged) ? Optional.empty() : withheld(seen));
            if (withheld.isEmpty()) {
                return advance(seen, judged);
            }
            answers = answers.with(withheld.get());
        }
        Phase phase = passing ? Phase.VERIFYING : Phase.CANARY;
        return decision(
                        seen,
                        assignment,
                        phase,
                        describeCalmly(judged, answers, verify),
                        answers,
                        recheck(judged, verify))
                .withSettling(isSettling(judged));
    }

    /** The next step begins when the verification ends, and not at the next regular look. */
    private Optional<Duration> recheck(Move move, Duration verify) {
        return move.passingSince()
                .map(since -> Duration.between(now, since.plus(verify)))
                .filter(left -> left.isPositive() && left.compareTo(WATCHFUL) < 0)
                .or(() -> Optional.of(WATCHFUL));
    }

    /** The step is verified once there are answers. Its deadline is pushed back now and then, so that waiting never fails it. */
    private Decision awaitPrometheus(RolloutState state, Answers answers) {
        Move move = state.move().get();
        Instant since = elapsed(move.stepSince(), spec.progressDeadline().dividedBy(2)) ? now : move.stepSince();
        RolloutState waiting = state.withMove(Optional.of(move.atStep(move.step(), since)));
        String message = describe(move, answers, spec.verify());
        return decision(waiting, assignment(state), Phase.VERIFYING, message, answers, Optional.of(WATCHFUL));
    }

    private boolean isSettling(Move move) {
        return move.passingSince().isEmpty()
                && ascent.isWithinUsualTime(move, now)
                && spec.nodes().containsAll(move.voters());
    }

    private String describeCalmly(Move move, Answers answers, Duration verify) {
        return isSettling(move) ? ascent.describe(move) + ": in progress" : describe(move, answers, verify);
    }

    private String describe(Move move, Answers answers, Duration verify) {
        return ascent.describe(move) + ": "
                + answers.complaint().orElse("all gates pass; verifying for " + verify.toSeconds() + " s");
    }

    private Decision fail(RolloutState state, String why, Answers answers) {
        return spec.automaticRollback()
                ? descend(rollBack(state, why, state.failedSince().or(() -> Optional.of(now))))
                : decision(state, assignment(state), Phase.DEGRADED, why, answers, Optional.empty());
    }

    /** Why the next step may not be taken though everything else speaks for it; what has been taken stands meanwhile. */
    private Optional<Gate> withheld(RolloutState state) {
        return spec.consent()
                .map(hookVerdict -> hookVerdict.gate(state))
                .filter(gate -> gate.verdict() != Gate.Verdict.PASS);
    }

    private Optional<Instant> since(boolean holds, Optional<Instant> before) {
        return holds ? Optional.of(before.orElse(now)) : Optional.empty();
    }

    /** Why the step has failed; empty while it may still succeed. */
    private Optional<String> failure(Move move, Answers answers, QueryResults asked) {
        boolean settled = move.failingSince()
                .map(since -> elapsed(since, ascent.settle(move)))
                .orElse(false);
        if (answers.refused() || settled) {
            return answers.objection().map(why -> ascent.describe(move) + ": " + why);
        }
        if (asked.failure().isPresent()) {
            return asked.failure().map(why -> ascent.describe(move) + ": " + why);
        }
        boolean late = elapsed(move.stepSince(), spec.progressDeadline())
                && move.passingSince().isEmpty();
        return late
                ? Optional.of(ascent.describe(move) + ": no progress within "
                        + spec.progressDeadline().toSeconds() + " s: "
                        + answers.namedComplaint().orElse("the gates did not pass for long enough"))
                : Optional.empty();
    }

    private Decision advance(RolloutState state, Move move) {
        if (!ascent.isLast(move)) {
            transitions.add(progress("StepVerified", ascent.describe(move) + " passed", move.from(), move.to()));
            return climb(ascent.nextStep(state, move, now));
        }
        return arrive(state, move);
    }

    private Decision arrive(RolloutState state, Move move) {
        boolean changed = Ascent.changesVoters(move);
        transitions.add(new Transition(
                Kind.SUCCEEDED,
                changed ? "VotersChanged" : "StageReached",
                changed
                        ? "the Raft voters are " + String.join(", ", move.voters())
                        : UnreachableMembers.whoRuns(move.to(), spec),
                move.from(),
                move.to()));
        return decide(state.arrived(move).withoutFailure().soakingFrom(Optional.of(now)));
    }

    // ---------------------------------------------------------------- down

    private RolloutState goDown(RolloutState state, int to, String reason) {
        boolean lowered = to < state.heading();
        transitions.add(progress(
                lowered ? "StageLowered" : "VotersSuperseded",
                "switching " + (lowered ? "from stage " + state.heading() + " " : "") + "to stage " + to
                        + " immediately: " + reason,
                state.heading(),
                to));
        return voters.interrupt(state, begin(state, Direction.DOWN, to, Optional.of(reason)));
    }

    private RolloutState rollBack(RolloutState state, String reason, Optional<Instant> failedSince) {
        int to = state.lastGoodStage();
        transitions.add(new Transition(Kind.FAILED, "RollbackStarted", reason, state.heading(), to));
        RolloutState failed = state.withFailure(spec, reason, failedSince);
        return voters.interrupt(state, begin(failed, Direction.ROLLBACK, to, Optional.of(reason)));
    }

    private Decision descend(RolloutState before) {
        RolloutState state = voters.undo(before, ask(assignment(before)).reached());
        Move move = state.move().get();
        Assignment assignment = assignment(state);
        Answers answers = ask(assignment);
        boolean late = elapsed(move.started(), spec.progressDeadline());
        if (!answers.reached() && !late) {
            String message =
                    move.reason().orElse("") + ": " + answers.complaint().orElse("");
            return decision(state, assignment, Phase.ROLLING_BACK, message, answers, Optional.empty());
        }
        if (voters.isUndoing(state)) {
            String message = move.reason().orElse("") + ": returning to the voters " + String.join(", ", move.voters());
            return decision(state, assignment, Phase.ROLLING_BACK, message, answers, Optional.of(WATCHFUL));
        }
        boolean rolledBack = move.direction() == Direction.ROLLBACK;
        transitions.add(new Transition(
                rolledBack ? Kind.ROLLED_BACK : Kind.SUCCEEDED,
                rolledBack ? "RolledBack" : "StageReached",
                (answers.reached()
                                ? UnreachableMembers.whoRuns(move.to(), spec)
                                : "stage " + move.to() + " was sent, but not all agents have confirmed it")
                        + move.reason()
                                .filter(why -> !why.equals(RolloutRequest.editedTo(move.to())))
                                .map(why -> " (" + why + ")")
                                .orElse(""),
                move.from(),
                move.to()));
        return decide(state.arrived(move).soakingFrom(Optional.empty()));
    }

    // ---------------------------------------------------------------- shared

    private Assignment assignment(RolloutState state) {
        if (state.goesUp()) {
            return ascent.assignment(state, state.move().get());
        }
        return Assignment.everybody(Setting.of(state.heading(), state.nextVoters()), state.generation());
    }

    private Answers ask(Assignment assignment) {
        return ask(assignment, false);
    }

    /** Raft in the shadow decides nothing, so only a change of its voters depends on it. */
    private Answers ask(Assignment assignment, boolean changesVoters) {
        Gates gates = new Gates(assignment, spec, reports, changesVoters);
        boolean needsRaft =
                changesVoters || spec.ladder().get(assignment.base().stage()).raftDecides();
        return new Answers(needsRaft ? gates.ask() : gates.askWithoutRaft(), gates.reached());
    }

    private boolean elapsed(Instant since, Duration time) {
        return !now.isBefore(since.plus(time));
    }

    private Transition progress(String reason, String message, int from, int to) {
        return new Transition(Kind.PROGRESS, reason, message, from, to);
    }

    private Decision held(RolloutState state, Assignment assignment) {
        return decision(state, assignment, Phase.PAUSED, "paused by annotation", ask(assignment), Optional.empty());
    }

    private Decision decision(
            RolloutState state,
            Assignment assignment,
            Phase phase,
            String message,
            Answers answers,
            Optional<Duration> recheck) {
        Set<String> wanted = assignment.switched().isEmpty() ? Set.copyOf(spec.nodes()) : assignment.switched();
        int updated = (int) reports.stream()
                .filter(report -> wanted.contains(report.node()))
                .filter(report -> report.generation().orElse(-1) >= assignment.generationOf(report.node()))
                .count();
        return new Decision(
                state,
                assignment,
                phase,
                updated,
                message,
                answers.gates(),
                List.copyOf(transitions),
                directiveDone,
                recheck,
                false);
    }
}
