package io.ringrift.operator.suspension.io;

import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.agents.AgentSync;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.SuspensionStatus;
import io.ringrift.operator.observation.SuspendedWork;
import io.ringrift.operator.suspension.SuspensionPlanner;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Asks the voters of a suspended queue who held work. No reconciliation waits for them. Thread-safe. */
public final class VoterPoll {
    /** Voters that have not answered by then have restarted, and are asked less often. */
    private static final Duration EAGER_FOR = Duration.ofSeconds(30);

    private static final Duration EAGER = Duration.ofMillis(500);

    /** Nothing else removes the entry of a cluster that was deleted. */
    private static final Duration KEEP = Duration.ofMinutes(10);

    private final AgentSync agents;
    private final InstantSource clock;
    private final Map<ResourceID, Round> rounds = new ConcurrentHashMap<>();

    /** @param answers by voter */
    private record Round(String since, Instant began, Map<String, CompletableFuture<SuspendedWork>> answers) {}

    public VoterPoll(AgentSync agents, InstantSource clock) {
        this.agents = agents;
        this.clock = clock;
    }

    /** The answers that have come for the suspension that the resource records. */
    public List<SuspendedWork> answers(RingRiftCluster cluster) {
        return round(ResourceID.fromResource(cluster), cluster.knownStatus().suspension()).stream()
                .flatMap(round -> round.answers().values().stream())
                .filter(answer -> answer.isDone() && !answer.isCompletedExceptionally())
                .map(CompletableFuture::join)
                .toList();
    }

    /** Asks the voters that have not answered, if the recorded suspension needs that. */
    public void ask(ResourceID cluster, Optional<SuspensionStatus> recorded) {
        SuspensionStatus suspension =
                recorded.filter(SuspensionPlanner::awaitsAnswers).orElse(null);
        if (suspension == null) {
            rounds.remove(cluster);
            return;
        }
        Instant now = clock.instant();
        rounds.values().removeIf(round -> round.began().plus(KEEP).isBefore(now));
        Round round = round(cluster, suspension)
                .orElseGet(() -> new Round(suspension.since(), now, new ConcurrentHashMap<>()));
        rounds.put(cluster, round);
        round.answers().values().removeIf(CompletableFuture::isCompletedExceptionally);
        suspension
                .copies()
                .forEach(copy -> round.answers()
                        .computeIfAbsent(
                                copy.pod(),
                                voter -> agents.suspendedWork(cluster, voter, now)
                                        .toCompletableFuture()));
    }

    /** When to look for answers again; empty if none are awaited. */
    public static Optional<Duration> recheck(SuspensionStatus suspension, Instant now) {
        boolean recent = Instant.parse(suspension.since()).plus(EAGER_FOR).isAfter(now);
        return Optional.of(recent ? EAGER : EAGER_FOR).filter(any -> SuspensionPlanner.awaitsAnswers(suspension));
    }

    private Optional<Round> round(ResourceID cluster, SuspensionStatus suspension) {
        return Optional.ofNullable(rounds.get(cluster))
                .filter(round -> suspension != null && round.since().equals(suspension.since()));
    }
}
