package io.ringrift.operator.leader.io;

import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.agents.AgentSync;
import io.ringrift.operator.api.LeaderNeeds;
import io.ringrift.operator.leader.LeaderPlan;
import io.ringrift.operator.leader.LeaderPlan.History;
import io.ringrift.operator.leader.LeaderPlan.Move;
import io.ringrift.operator.leader.LeaderPlanner;
import io.ringrift.operator.leader.LeaderView;
import io.ringrift.operator.model.Transition;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Carries out the {@link LeaderPlanner}'s moves without waiting for them. The history is only in memory: a restarted
 * operator waits 10 s again, and begins its backoff anew. Thread-safe.
 */
public final class LeaderMover {
    /** A cluster that has not been reconciled for this long was deleted. */
    private static final Duration FORGET_AFTER = Duration.ofHours(1);

    private final AgentSync agents;
    private final Map<ResourceID, Remembered> histories = new ConcurrentHashMap<>();

    private record Remembered(History history, Instant at) {}

    public LeaderMover(AgentSync agents) {
        this.agents = agents;
    }

    /** Returns when to call it again if nothing changes. {@code events} may be called later, on another thread. */
    public Optional<Duration> step(ResourceID cluster, LeaderView view, Consumer<Transition> events) {
        if (view.needs() == LeaderNeeds.AGENT) {
            histories.remove(cluster);
            return Optional.empty();
        }
        Remembered before = histories.get(cluster);
        if (before == null) {
            histories.values().removeIf(old -> old.at().plus(FORGET_AFTER).isBefore(view.now()));
        }
        LeaderPlan plan = LeaderPlanner.next(view, before == null ? History.NONE : before.history());
        histories.put(cluster, new Remembered(plan.history(), view.now()));
        plan.move().ifPresent(move -> ask(cluster, move, view.needs(), events));
        return plan.recheck();
    }

    private void ask(ResourceID cluster, Move move, LeaderNeeds needs, Consumer<Transition> events) {
        events.accept(new Transition(
                false,
                "LeadershipHandOver",
                "Asked " + move.from() + " to hand leadership over to " + move.to() + ", because its workload is not "
                        + (needs == LeaderNeeds.READY_WORKLOAD ? "ready" : "running")
                        + " (spec.consensus.leaderNeeds: " + needs.token() + ")."));
        CompletionStage<Void> answer = move.byRaft()
                ? agents.handOver(cluster, move.from(), move.to())
                : agents.transfer(cluster, move.from(), move.to());
        answer.whenComplete((done, failure) -> {
            if (failure != null) {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                events.accept(new Transition(
                        true,
                        "LeadershipHandOverFailed",
                        "Member " + move.from() + " did not hand leadership over to " + move.to() + ": "
                                + cause.getMessage() + "."));
            }
        });
    }
}
