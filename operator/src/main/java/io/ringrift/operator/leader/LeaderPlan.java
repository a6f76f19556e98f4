package io.ringrift.operator.leader;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * @param move what to ask the leader for now
 * @param recheck when a move may be due although nothing has changed
 * @param history what the next decision needs
 */
public record LeaderPlan(Optional<Move> move, Optional<Duration> recheck, History history) {

    /** @param futileBefore how many moves in a row before this one did not end the trouble */
    public record Move(String from, String to, boolean byRaft, Instant at, int futileBefore) {}

    /** @param troubleSince since when a workload has been down or restarting, by its pod's uid */
    public record History(Map<String, Instant> troubleSince, Optional<Move> lastMove) {
        public static final History NONE = new History(Map.of(), Optional.empty());
    }
}
