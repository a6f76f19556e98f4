package io.ringrift.agent.history;

import io.ringrift.agent.history.AttemptModel.Input;
import io.ringrift.agent.history.AttemptModel.Output;
import java.time.Duration;
import java.util.List;

/**
 * A work item with attempt numbers, heartbeats and a hold. Every claim has a higher number than the last, only the
 * latest claim's reports are taken, a claim lasts while its heartbeats arrive, and an item ends once. Only a failed
 * item without a hold may be forgotten, because a history shortens only that retention.
 *
 * <p>Claims whose answers were lost are not recorded, so numbers may be skipped. No claim has to expire, because a new
 * leader or a suspension prolongs it.
 */
final class AttemptModel implements Model<AttemptModel.State, Input, Output> {
    /** The state's clock may run a little fast, and may be corrected. */
    private static final Duration TOLERANCE = Duration.ofMillis(250);

    private final long leaseNanos;

    /** @param lease how long a claim lasts without a heartbeat */
    AttemptModel(Duration lease) {
        this.leaseNanos = lease.minus(TOLERANCE).toNanos();
    }

    enum Status {
        ABSENT,
        PENDING,
        CLAIMED,
        COMPLETED,
        FAILED,
        FORGOTTEN
    }

    enum Step {
        START,
        HEARTBEAT,
        COMPLETE,
        FAIL_AND_RETRY,
        FAIL
    }

    /** @param leaseEnd the claim cannot have expired earlier */
    record State(Status status, int attempt, long leaseEnd, boolean hold) {
        State with(Status next) {
            return new State(next, attempt, 0, hold);
        }
    }

    sealed interface Input {
        String id();

        record Submit(String id, boolean hold) implements Input {}

        record Claim(String id, int attempt) implements Input {}

        record Report(String id, int attempt, Step step) implements Input {}

        record Acknowledge(String id) implements Input {}

        record Read(String id) implements Input {}

        /** The feed of ended work has shown this item. */
        record Follow(String id) implements Input {}
    }

    sealed interface Output {
        record Taken() implements Output {}

        record Refused() implements Output {}

        record Absent() implements Output {}

        record Unfinished(boolean hold) implements Output {}

        /** @param outcome the result or the error */
        record Ended(Status status, int attempt, String outcome, boolean hold) implements Output {}
    }

    /** The result or error that this attempt reports. */
    static String outcome(int attempt) {
        return "from attempt " + attempt;
    }

    @Override
    public State initial() {
        return new State(Status.ABSENT, 0, 0, false);
    }

    @Override
    public Object partition(Input input) {
        return input.id();
    }

    @Override
    public List<State> after(State before, Operation<Input, Output> operation) {
        return switch (operation.input()) {
            case Input.Submit(String _, boolean hold) ->
                before.status == Status.ABSENT
                        ? onlyIf(isTold(operation, new Output.Taken()), new State(Status.PENDING, 0, 0, hold))
                        : onlyIf(isTold(operation, new Output.Refused()), before);
            case Input.Claim(String _, int attempt) ->
                onlyIf(
                        attempt > before.attempt && (before.status == Status.PENDING || mayExpire(before, operation)),
                        new State(Status.CLAIMED, attempt, operation.call() + leaseNanos, before.hold));
            case Input.Report report -> reported(before, report, operation);
            case Input.Acknowledge _ -> List.of(new State(before.status, before.attempt, before.leaseEnd, false));
            case Input.Read _ ->
                isTold(operation, shown(before))
                        ? List.of(before)
                        : onlyIf(
                                before.status == Status.FAILED
                                        && !before.hold
                                        && isTold(operation, new Output.Absent()),
                                before.with(Status.FORGOTTEN));
            case Input.Follow _ -> onlyIf(hasEndedAs(before, operation), before);
        };
    }

    private List<State> reported(State before, Input.Report report, Operation<Input, Output> operation) {
        if (before.status != Status.CLAIMED || before.attempt != report.attempt()) {
            return onlyIf(isTold(operation, new Output.Refused()), before);
        }
        if (!isTold(operation, new Output.Taken())) {
            return onlyIf(mayExpire(before, operation), before.with(Status.PENDING));
        }
        long leaseEnd = Math.max(before.leaseEnd, operation.call() + leaseNanos);
        return List.of(
                switch (report.step()) {
                    case START, HEARTBEAT -> new State(Status.CLAIMED, before.attempt, leaseEnd, before.hold);
                    case COMPLETE -> before.with(Status.COMPLETED);
                    case FAIL_AND_RETRY -> before.with(Status.PENDING);
                    case FAIL -> before.with(Status.FAILED);
                });
    }

    private static Output shown(State state) {
        return switch (state.status) {
            case ABSENT, FORGOTTEN -> new Output.Absent();
            case PENDING, CLAIMED -> new Output.Unfinished(state.hold);
            case COMPLETED, FAILED -> new Output.Ended(state.status, state.attempt, outcome(state.attempt), state.hold);
        };
    }

    /** The feed promises the end, and not what became of the item afterwards. */
    private static boolean hasEndedAs(State state, Operation<Input, Output> operation) {
        Status status = state.status == Status.FORGOTTEN ? Status.FAILED : state.status;
        return operation.output().orElseThrow() instanceof Output.Ended ended
                && ended.equals(shown(new State(status, state.attempt, 0, ended.hold())));
    }

    private static boolean mayExpire(State state, Operation<Input, Output> operation) {
        return state.status == Status.CLAIMED && operation.end() >= state.leaseEnd;
    }

    /** An unknown outcome fits any answer. */
    private static boolean isTold(Operation<Input, Output> operation, Output answer) {
        return operation.output().map(answer::equals).orElse(true);
    }

    private static List<State> onlyIf(boolean possible, State after) {
        return possible ? List.of(after) : List.of();
    }
}
