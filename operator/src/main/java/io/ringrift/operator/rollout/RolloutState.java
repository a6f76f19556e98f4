package io.ringrift.operator.rollout;

import io.ringrift.operator.rollout.soak.SoakLedger;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What the roll-out remembers. It lives in the resource's status and is written there, under its resourceVersion, before
 * anything is done about it: an operator killed at any moment resumes from it.
 *
 * @param stage the stage that every agent runs, or ran before the present move
 * @param lastGoodStage where a failed move goes back to
 * @param generation the highest configuration generation handed out so far
 * @param content what {@link RolloutRequest#content()} was when that generation was made
 * @param move what is under way; empty while the cluster rests
 * @param healthySince since when every gate of the present stage holds, but for short absences; empty while one does not
 * @param unhealthySince since when a gate does not hold, as long as the soak bears it
 * @param soakRestarted why the soak began anew; empty: it did not
 * @param failedGeneration the {@code metadata.generation} whose roll-out failed; empty when none did
 * @param failedWish what {@link RolloutRequest#wish()} was then; empty where an operator recorded it that knew generations alone
 * @param failure why that one failed
 * @param pausedSince since when the roll-out is held by annotation
 * @param voters node ids that vote in Raft, or did before the present move; empty: nothing was decided yet
 * @param failedSince when this spec first failed; empty if it is not retried automatically, as after an abort
 * @param formerStages when the cluster left each stage above the present one that it had earned
 * @param ledger what soaks have counted
 * @param awaitsPods a retry waits for the pods of the edit that caused it
 */
@RecordBuilder
public record RolloutState(
        int stage,
        int lastGoodStage,
        long generation,
        String content,
        Optional<Move> move,
        Optional<Instant> healthySince,
        Optional<Instant> unhealthySince,
        Optional<String> soakRestarted,
        OptionalLong failedGeneration,
        Optional<String> failedWish,
        Optional<String> failure,
        Optional<Instant> pausedSince,
        List<String> voters,
        Optional<Instant> failedSince,
        Map<Integer, Instant> formerStages,
        SoakLedger ledger,
        boolean awaitsPods)
        implements RolloutStateBuilder.With {
    public RolloutState {
        voters = List.copyOf(voters);
        formerStages = Map.copyOf(formerStages);
    }

    /** Where every cluster begins: stage 0, nothing handed out yet. */
    public static RolloutState initial() {
        return new RolloutState(
                0,
                0,
                0,
                "",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Map.of(),
                SoakLedger.EMPTY,
                false);
    }

    /** The stage that it is at or on its way to. */
    int heading() {
        return move.map(Move::to).orElse(stage);
    }

    /** Who votes when the present move is over. */
    List<String> nextVoters() {
        return move.map(Move::voters).orElse(voters);
    }

    /** Whether the present move changes the voters, or undoes such a change. */
    boolean changesVoters() {
        return !nextVoters().equals(voters) || (goesUp() && Ascent.changesVoters(move.orElseThrow()));
    }

    /** Everybody who may be in Raft's group. */
    public List<String> possibleVoters() {
        return VoterChanges.union(voters, nextVoters());
    }

    /** Forgets a group that no disk holds, so that the next one is founded by the voters of the spec. */
    public RolloutState withoutVoters() {
        return withVoters(List.of())
                .withMove(move.filter(under -> !goesUp() || !Ascent.changesVoters(under))
                        .map(under -> under.withVoters(List.of())));
    }

    boolean goesUp() {
        return move.filter(under -> under.direction() == Direction.UP).isPresent();
    }

    /** Whether a new cluster is on the way to its first stage. */
    boolean isStarting() {
        return move.filter(under -> under.direction() == Direction.START).isPresent();
    }

    /** Whether the agents of a new cluster run a stage above 0 that the gates have not confirmed yet. */
    public boolean isUnconfirmed() {
        return isStarting() && heading() > 0;
    }

    RolloutState withFailure(RolloutRequest failed, String why, Optional<Instant> since) {
        return with().failedGeneration(OptionalLong.of(failed.generation()))
                .failedSince(since)
                .awaitsPods(false)
                .failedWish(Optional.of(failed.wish()))
                .failure(Optional.of(why))
                .build();
    }

    RolloutState withoutFailure() {
        return with().failedGeneration(OptionalLong.empty())
                .failedWish(Optional.empty())
                .failure(Optional.empty())
                .failedSince(Optional.empty())
                .build();
    }

    /** The soak counts from then, or from nowhere while the cluster is not healthy. */
    RolloutState soakingFrom(Optional<Instant> healthy) {
        return with().healthySince(healthy)
                .unhealthySince(Optional.empty())
                .soakRestarted(Optional.empty())
                .build();
    }

    /** The move is over and everybody runs where it led. */
    RolloutState arrived(Move over) {
        Map<Integer, Instant> above = new HashMap<>(formerStages);
        above.keySet().removeIf(former -> former <= over.to);
        return with().stage(over.to)
                .formerStages(above)
                .lastGoodStage(over.to)
                .move(Optional.empty())
                .voters(over.voters)
                .build();
    }

    /**
     * A walk between two stages, or to other voters in the same stage.
     *
     * @param direction up is gated step by step, down reaches everybody at once
     * @param step which of its steps, from 0; 0 for a move down
     * @param baseGeneration what the members run that are not switched yet
     * @param generation what the switched members run
     * @param started when the move began
     * @param stepSince when the present step began, shifted by the time it was held
     * @param passingSince since when every gate of the step holds
     * @param failingSince since when a gate of the step says no
     * @param reason why the cluster goes down; empty on the way up
     * @param voters who votes in Raft when it is over
     */
    @RecordBuilder
    public record Move(
            Direction direction,
            int from,
            int to,
            int step,
            long baseGeneration,
            long generation,
            Instant started,
            Instant stepSince,
            Optional<Instant> passingSince,
            Optional<Instant> failingSince,
            Optional<String> reason,
            List<String> voters)
            implements RolloutStateMoveBuilder.With {
        public Move {
            voters = List.copyOf(voters);
        }

        /** A move in which everybody runs the same generation, at its first step. */
        static Move of(Direction direction, int from, int to, long generation, List<String> voters, Instant now) {
            return new Move(
                    direction,
                    from,
                    to,
                    0,
                    generation,
                    generation,
                    now,
                    now,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    voters);
        }

        /** The time that it was held does not count; what was seen before it does not either. */
        Move resumedAfter(Duration held) {
            return judged(Optional.empty(), Optional.empty()).withStepSince(stepSince.plus(held));
        }

        Move renumbered(long base, long switched) {
            return with().baseGeneration(base).generation(switched).build();
        }

        Move judged(Optional<Instant> passing, Optional<Instant> failing) {
            return with().passingSince(passing).failingSince(failing).build();
        }

        Move atStep(int next, Instant now) {
            return judged(Optional.empty(), Optional.empty())
                    .with()
                    .step(next)
                    .stepSince(now)
                    .build();
        }
    }

    /** Which way a move goes and who asked for it. */
    public enum Direction {
        UP,
        /** A new cluster goes to its stage in one step. It leads to stage 0 while that step has to wait. */
        START,
        /** The user lowered the stage. */
        DOWN,
        /** A gate failed, or the user aborted. */
        ROLLBACK
    }
}
