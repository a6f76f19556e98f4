package io.ringrift.operator.observation;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/**
 * What an agent says of itself that changes all the time and decides nothing: metrics show it.
 *
 * @param disk with Raft's log; empty where no Raft peer runs
 * @param state what is replicated, as applied there; empty likewise
 * @param certificateEnds when the certificate that it uses expires; empty without TLS
 * @param leaderless how long it has been without an acting leader in all, since it first had one
 */
public record AgentFigures(
        Optional<Disk> disk, Optional<State> state, Optional<Instant> certificateEnds, Optional<Duration> leaderless) {
    /** Of those who hold the replicated state the one who has most of its log. */
    public static Optional<State> newest(Collection<AgentFigures> agents) {
        return agents.stream()
                .flatMap(agent -> agent.state().stream())
                .max(Comparator.comparingLong(State::appliedIndex));
    }

    /** @param room {@code enough}, {@code low}, {@code short} or {@code none} */
    public record Disk(String room, long freeBytes, long usedBytes) {}

    /**
     * @param appliedIndex how much of the log it holds
     * @param bytes what counts against the limit
     * @param work how many pieces there are, by status
     */
    public record State(long appliedIndex, long bytes, long limitBytes, Map<String, Long> work) {
        public State {
            work = Map.copyOf(work);
        }
    }
}
