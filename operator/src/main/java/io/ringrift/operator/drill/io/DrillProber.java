package io.ringrift.operator.drill.io;

import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.agents.AgentSync;
import io.ringrift.operator.api.DrillStatus;
import io.ringrift.operator.api.DrillsStatus;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.drill.DrillPlan;
import io.ringrift.operator.drill.ProbeResults;
import io.ringrift.operator.observation.QueueObservation;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** Sends a drill's requests without waiting for them, and notes when they were answered. Thread-safe. */
public final class DrillProber {
    /** Nothing else removes the entry of a cluster that was deleted during its drill. */
    private static final Duration KEEP = Duration.ofDays(2);

    private final AgentSync agents;
    private final InstantSource clock;
    private final Map<ResourceID, Probes> running = new HashMap<>();

    private static final class Probes {
        private final String started;
        private final Optional<Duration> leaderlessBefore;
        private ProbeResults results = ProbeResults.NONE;
        private boolean pending;

        private Probes(String started, Optional<Duration> leaderlessBefore) {
            this.started = started;
            this.leaderlessBefore = leaderlessBefore;
        }
    }

    public DrillProber(AgentSync agents, InstantSource clock) {
        this.agents = agents;
        this.clock = clock;
    }

    /** What has been heard during the drill that the resource records. */
    public synchronized ProbeResults results(RingRiftCluster cluster) {
        ResourceID id = ResourceID.fromResource(cluster);
        return cluster.knownStatus()
                .knownDrills()
                .running()
                .map(drill -> probes(id, drill)
                        .results
                        .withInterrupted(interrupted(id, drill))
                        .withElected(agents.sinceElection(id).map(clock.instant()::minus)))
                .orElse(ProbeResults.NONE);
    }

    /** An agent that has restarted counts from zero. */
    private Optional<Duration> interrupted(ResourceID cluster, DrillStatus drill) {
        return probes(cluster, drill)
                .leaderlessBefore
                .flatMap(before -> agents.leaderless(cluster, drill.leader()).map(total -> total.minus(before)))
                .filter(time -> !time.isNegative());
    }

    /** Sends the request of a plan that has been recorded, unless the last one is unanswered. */
    public synchronized void act(ResourceID cluster, DrillPlan plan) {
        Optional<DrillStatus> drill = Optional.ofNullable(plan.status()).flatMap(DrillsStatus::running);
        if (drill.isEmpty()) {
            running.remove(cluster);
            return;
        }
        Probes probes = probes(cluster, drill.get());
        if (probes.pending) {
            return;
        }
        switch (plan.probe()) {
            case CRASH -> crash(cluster, drill.get(), probes);
            case READ -> read(cluster, probes);
            case NONE -> {}
        }
    }

    private void crash(ResourceID cluster, DrillStatus drill, Probes probes) {
        if (probes.results.crashed().isEmpty()) {
            note(
                    probes,
                    agents.crash(cluster, drill.leader(), drill.epoch()),
                    (results, _) -> results.withCrashed(Optional.of(clock.instant())));
        }
    }

    /** It writes nothing, because a test key would make an empty state count as one with content. */
    private void read(ResourceID cluster, Probes probes) {
        if (probes.results.read().isEmpty()) {
            note(
                    probes,
                    agents.atQueue(cluster, clock.instant(), queue -> queue.load(List.of(), false)),
                    (results, queue) -> queue instanceof QueueObservation.Read
                            ? results.withRead(Optional.of(clock.instant()))
                            : results);
        }
    }

    /** A request that fails leaves no result, so the next plan repeats it. */
    private <T> void note(Probes probes, CompletionStage<T> request, BiFunction<ProbeResults, T, ProbeResults> result) {
        probes.pending = true;
        request.whenComplete((answer, failure) -> {
            synchronized (this) {
                probes.pending = false;
                probes.results = failure == null ? result.apply(probes.results, answer) : probes.results;
            }
        });
    }

    private Probes probes(ResourceID cluster, DrillStatus drill) {
        Probes known = running.get(cluster);
        if (known == null || !known.started.equals(drill.started())) {
            Instant oldest = clock.instant().minus(KEEP);
            running.values().removeIf(other -> Instant.parse(other.started).isBefore(oldest));
            known = new Probes(drill.started(), agents.leaderless(cluster, drill.leader()));
            running.put(cluster, known);
        }
        return known;
    }
}
