package io.ringrift.agent.gateway;

import static io.ringrift.agent.time.Durations.min;

import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.membership.MemberState;
import io.ringrift.agent.raft.RaftTimes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** For how long it is news that nobody leads, so that requests are held instead of refused. On one event loop only. */
public final class LeaderWaitTimeout {
    /** How long anything asked of the leader is held at most while nobody leads. */
    public static final Duration LONGEST = Duration.ofSeconds(8);

    private static final Duration WITHOUT_MAJORITY = Duration.ofSeconds(5);

    /** Thousands may wait, and a view may have thousands of members. */
    private static final Duration KEPT = Duration.ofMillis(100);

    private final Supplier<AgentView> view;
    private final Supplier<Duration> clock;
    private Duration latest = Duration.ZERO;
    private Optional<Duration> found = Optional.empty();

    LeaderWaitTimeout(Supplier<AgentView> view, Supplier<Duration> clock) {
        this.view = view;
        this.clock = clock;
    }

    Duration now() {
        Duration now = clock.get();
        if (found.filter(at -> now.minus(at).compareTo(KEPT) < 0).isEmpty()) {
            latest = of(view.get());
            found = Optional.of(now);
        }
        return latest;
    }

    /**
     * Where SWIM sees a majority of the voters alive, one of them will lead, however busy their machines are: a refusal would be an error that
     * waiting spares the client. Otherwise it is several times what it takes to replace a leader that died.
     */
    static Duration of(AgentView seen) {
        List<String> voters = seen.voters();
        long alive = seen.swim().members().stream()
                .filter(member -> member.state() == MemberState.ALIVE && voters.contains(member.nodeId()))
                .count();
        return 2 * alive > voters.size()
                ? LONGEST
                : min(RaftTimes.of(seen.config().raft().profile()).max().multipliedBy(20), WITHOUT_MAJORITY);
    }
}
