package io.ringrift.operator.rollout;

import io.ringrift.operator.api.Modes;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.rollout.Decision.Kind;
import io.ringrift.operator.rollout.Decision.Transition;
import io.ringrift.operator.rollout.RolloutState.Direction;
import io.ringrift.operator.rollout.RolloutState.Move;
import io.ringrift.operator.rollout.config.RunningConfig;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Rebuilds the roll-out's state for a resource without a status whose cluster has run before. The result is recorded
 * and nothing else: {@link RolloutEngine} continues from it as from any other record.
 */
public final class Resumption {
    private final RolloutRequest spec;
    private final Instant now;

    public Resumption(RolloutRequest spec, Instant now) {
        this.spec = spec;
        this.now = now;
    }

    /**
     * Continues with the newest configuration. A step that was under way goes on under its gates, and no agent that has
     * taken it is switched back.
     *
     * @param shown at least one; the first wins among those of the same generation
     */
    public Decision from(List<RunningConfig> shown) {
        RunningConfig newest = shown.stream()
                .max(Comparator.comparingLong(RunningConfig::generation))
                .orElseThrow();
        int stage = stageOf(newest.modes());
        RolloutState state =
                restingAt(stage).withGeneration(newest.generation()).withVoters(newest.voters());
        if (isCanary(stage, shown)) {
            state = climbing(state, stage, spec.steps().size());
        } else if (isPrepared(newest)) {
            state = climbing(state, Modes.FIRST_RAFT_STAGE, 0);
        }
        return decision(state, "resumes stage " + state.stage() + ", as shown by " + newest.source());
    }

    /**
     * Takes the resource's word if the cluster has run but nothing shows its stage. Falling back would switch off a
     * Raft group that may work, or that only waits for its disks.
     *
     * @param trace what is left of the cluster, for a sentence
     */
    public Decision atTarget(String trace) {
        return decision(restingAt(spec.targetStage()), "resumes at spec.stage, because " + trace);
    }

    private boolean isCanary(int stage, List<RunningConfig> shown) {
        return stage < Modes.FIRST_RAFT_STAGE
                && stage <= spec.targetStage()
                && shown.stream().anyMatch(other -> stageOf(other.modes()) == stage - 1);
    }

    private boolean isPrepared(RunningConfig config) {
        Modes prepared =
                Setting.prepared(Modes.FIRST_RAFT_STAGE, config.voters()).modes(spec.ladder());
        return spec.targetStage() >= Modes.FIRST_RAFT_STAGE
                && config.modes().equals(prepared)
                && !spec.ladder().contains(prepared);
    }

    /** Modes in the spec can make stages look alike: the highest one that the spec asks for then counts. */
    private int stageOf(Modes modes) {
        return IntStream.rangeClosed(0, spec.targetStage())
                .filter(stage -> spec.ladder().get(stage).equals(modes))
                .max()
                .orElseGet(() -> lowestStageWith(modes));
    }

    private static int lowestStageWith(Modes modes) {
        return switch (modes.consensus()) {
            case RAFT -> 4;
            case HYBRID -> 3;
            case BULLY ->
                switch (modes.membership()) {
                    case SWIM -> 2;
                    case HYBRID -> 1;
                    case HTTP -> 0;
                };
        };
    }

    private static RolloutState restingAt(int stage) {
        return RolloutState.initial().withStage(stage).withLastGoodStage(stage);
    }

    private RolloutState climbing(RolloutState state, int to, int step) {
        Move move = Move.of(Direction.UP, to - 1, to, state.generation(), state.voters(), now);
        return state.withStage(to - 1).withLastGoodStage(to - 1).withMove(Optional.of(move.withStep(step)));
    }

    private static Decision decision(RolloutState state, String message) {
        return new Decision(
                state,
                Assignment.everybody(Setting.of(state.heading(), state.voters()), state.generation()),
                Phase.PENDING,
                0,
                message,
                List.of(),
                List.of(new Transition(Kind.SUCCEEDED, "StageResumed", message, state.stage(), state.stage())),
                false,
                Optional.empty(),
                false);
    }
}
