package io.ringrift.operator.local;

import io.ringrift.operator.agents.AgentEndpoint;
import io.ringrift.operator.api.Durations;
import io.ringrift.operator.local.FaultTimer.Times;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** What the prompt and the tour do to a cluster. For one thread. */
final class Actions {
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(3);

    /** Bully needs about 13 s. */
    private static final Duration ELECTION = Duration.ofSeconds(30);

    private final LocalCluster cluster;
    private final Vertx vertx;
    private final Terminal terminal;
    private final Map<String, FaultTimer> timers = new HashMap<>();

    /** The effect of an action, for which scripts wait. */
    interface Effect {
        Effect NONE = () -> {};

        void await() throws InterruptedException;
    }

    enum Fault {
        KILL,
        FREEZE
    }

    Actions(LocalCluster cluster, Vertx vertx, Terminal terminal) {
        this.cluster = cluster;
        this.vertx = vertx;
        this.terminal = terminal;
    }

    /** @param name a member's, or {@code leader} */
    AgentProcess member(String name) throws InterruptedException {
        if (!name.equals("leader")) {
            return cluster.members().named(name);
        }
        cluster.await(Snapshot::hasLeader, ELECTION);
        return cluster.members()
                .named(cluster.snapshot()
                        .seen()
                        .leader()
                        .orElseThrow(() -> new LocalException(
                                "there is no leader. A majority of the members must be running; type: start all")));
    }

    Effect stage(int stage) throws IOException {
        terminal.event("spec.stage is now " + stage + ".");
        cluster.setStage(stage);
        return until("the roll-out has not finished", Snapshot::isSettled);
    }

    CompletableFuture<Times> inject(Fault fault, AgentProcess victim) throws IOException, InterruptedException {
        long pid = victim.runningPid();
        Snapshot before = cluster.snapshot();
        boolean leads = before.seen().leader().equals(Optional.of(victim.name()));
        List<AgentEndpoint> survivors = cluster.members().all().stream()
                .filter(agent -> !agent.equals(victim) && !agent.isFrozen())
                .flatMap(agent -> agent.endpoint().stream())
                .toList();
        terminal.event((fault == Fault.KILL ? "Killing " : "Freezing ") + (leads ? "the leader " : "") + victim.name()
                + " (pid " + pid + ").");
        var times = CompletableFuture.completedFuture(new Times(Optional.empty(), Optional.empty()));
        if (!victim.isFrozen() && !survivors.isEmpty()) {
            var timer = new FaultTimer(vertx, victim.name(), survivors, terminal);
            timers.put(victim.name(), timer);
            String slowest = before.resource().getSpec().membership().http().failedAfter();
            times = timer.begin(leads, Durations.parse(slowest).plus(ELECTION));
        }
        switch (fault) {
            case KILL -> victim.kill();
            case FREEZE -> victim.setFrozen(true);
        }
        cluster.reconcile();
        return times;
    }

    /** Starts a killed agent, or lets a frozen one continue. */
    Effect start(AgentProcess agent) throws IOException, InterruptedException {
        if (!isDown(agent)) {
            throw new LocalException(agent.name() + " already runs");
        }
        Optional.ofNullable(timers.remove(agent.name())).ifPresent(FaultTimer::cancel);
        if (agent.isFrozen()) {
            agent.setFrozen(false);
        } else {
            cluster.start(agent);
        }
        terminal.event(agent.name() + " is running (pid " + agent.runningPid() + ").");
        return until(agent.name() + " has not joined", now -> now.hasJoined(agent.name()));
    }

    static boolean isDown(AgentProcess agent) {
        return agent.pid().isEmpty() || agent.isFrozen();
    }

    Effect until(String otherwise, Predicate<Snapshot> condition) {
        return () -> {
            if (!cluster.await(condition, LONGEST_WAIT)) {
                throw new LocalException(otherwise + " after " + LONGEST_WAIT.toMinutes() + " minutes: "
                        + cluster.snapshot().resource().knownStatus().rollout().message());
            }
        };
    }
}
