package io.ringrift.operator.podupdate.io;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.agents.AgentSync;
import io.ringrift.operator.kube.Evictions;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.observation.RaftStanding;
import io.ringrift.operator.podupdate.RollPlanner;
import io.ringrift.operator.podupdate.RollPod;
import io.ringrift.operator.podupdate.RollProgress;
import io.ringrift.operator.podupdate.RollStep;
import io.ringrift.operator.podupdate.RollView;
import io.ringrift.operator.podupdate.Standings;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Does what {@link RollPlanner} decides: evicts pods, and has leaders hand over. May
 * be called from any thread, for one cluster by one at a time.
 */
public final class PodRoller {
    /** The reason of the Event that tells of an eviction. */
    public static final String EVICTED = "PodEvicted";

    /** Each is a request of some milliseconds; whoever is left is found by the next look. */
    private static final int MOST_AT_ONCE = 50;

    private static final Duration TRY_AGAIN = Duration.ofSeconds(5);
    private static final Duration LONGEST_ANSWER = Duration.ofSeconds(5);

    private final Evictions evictions;
    private final AgentSync agents;
    private final InstantSource clock;

    /** Leaders' pods that were to hand over. */
    private final AskedPods asked = new AskedPods();

    /** Members whose pod was ready and made way, as NAMESPACE/NAME, until another one is ready: where that does not come it may be the template's fault. */
    private final AskedPods taken = new AskedPods();

    /** @param client with the right to create evictions of pods */
    public PodRoller(KubernetesClient client, AgentSync agents, InstantSource clock) {
        this.evictions = new Evictions(client, clock);
        this.agents = agents;
        this.clock = clock;
    }

    /**
     * What became of one look at a cluster.
     *
     * @param recheck when to look again though nothing has happened; empty: when something has
     */
    public record Outcome(RollProgress progress, Optional<Duration> recheck) {}

    /**
     * Takes one step where one is due.
     *
     * @param news is told what was done, on any thread and maybe after this has returned
     */
    public Outcome roll(ResourceID cluster, RollView view, Consumer<Transition> news) {
        String namespace = cluster.getNamespace().orElseThrow();
        view.pods().values().stream()
                .filter(pod -> !pod.outdated() && pod.readySince().isPresent())
                .forEach(pod -> taken.forget(namespace + "/" + pod.name()));
        RollView known = view.withHandOverAsked(view.leaderPod().flatMap(leader -> asked.when(leader.uid())))
                .withStranded(view.stranded().stream()
                        .filter(member -> taken.when(namespace + "/" + member).isEmpty())
                        .collect(Collectors.toUnmodifiableSet()));
        return act(cluster, known, RollPlanner.next(known, clock.instant()), news);
    }

    private Outcome act(ResourceID cluster, RollView view, RollStep step, Consumer<Transition> news) {
        RollProgress progress = view.progress();
        return switch (step) {
            case RollStep.Done done -> new Outcome(progress, Optional.empty());
            case RollStep.Wait wait -> new Outcome(progress.doing(wait.reason()), wait.recheck());
            case RollStep.AskVoters ask -> {
                RollView answered = view.with(standings(cluster, view));
                yield act(cluster, answered, RollPlanner.next(answered, clock.instant()), news);
            }
            case RollStep.HandOver handOver -> {
                asked.remember(handOver.leader().uid(), clock.instant());
                news.accept(handOver(cluster, handOver));
                yield new Outcome(
                        progress.doing(handOver.leader().name() + " is to hand over leadership"),
                        Optional.of(Duration.ofSeconds(1)));
            }
            case RollStep.Evict evict ->
                evict.pods().stream()
                        .limit(MOST_AT_ONCE)
                        .map(pod -> evict(cluster, pod, evict.why(), progress, news))
                        .toList()
                        .getLast();
        };
    }

    private Outcome evict(
            ResourceID cluster, RollPod pod, String why, RollProgress progress, Consumer<Transition> news) {
        Runnable evicted = () -> {
            if (pod.readySince().isPresent()) {
                taken.remember(cluster.getNamespace().orElseThrow() + "/" + pod.name(), clock.instant());
            }
            news.accept(new Transition(
                    false,
                    EVICTED,
                    "Evicted " + pod.name() + ": " + why
                            + (progress.underWay()
                                    ? " (" + progress.updated() + " of " + progress.total() + " pods run the new one)."
                                    : ".")));
        };
        return evictions
                .evict(cluster, pod.name(), pod.uid(), evicted)
                .map(whyNot -> new Outcome(progress.doing(whyNot), Optional.of(TRY_AGAIN)))
                .orElseGet(() -> new Outcome(progress.doing(pod.name() + " was evicted"), Optional.empty()));
    }

    private Transition handOver(ResourceID cluster, RollStep.HandOver step) {
        String leader = step.leader().name();
        try {
            await(agents.handOver(cluster, leader, step.successor()));
            return new Transition(
                    false,
                    "LeadershipHandOver",
                    "Asked " + leader + " to hand leadership over to " + step.successor()
                            + ", because its pod is to be replaced.");
        } catch (ExecutionException | TimeoutException e) {
            return new Transition(
                    true,
                    "LeadershipHandOverFailed",
                    leader + " did not hand leadership over to " + step.successor() + ": " + phrase(e)
                            + ". It hands over when its pod is told to end.");
        }
    }

    /** The leader first: who has applied what it had committed by then has caught up. */
    private Standings standings(ResourceID cluster, RollView view) {
        Optional<RaftStanding> leader = view.leader().flatMap(name -> standing(agents.raft(cluster, name)));
        OptionalLong committed = leader.filter(RaftStanding::leads)
                .map(RaftStanding::commitIndex)
                .orElse(OptionalLong.empty());
        Map<String, CompletionStage<RaftStanding>> asking = new HashMap<>();
        view.electors().forEach(voter -> asking.put(voter, agents.raft(cluster, voter)));
        Map<String, Long> applied = new HashMap<>();
        asking.forEach((voter, answer) -> standing(answer)
                .filter(RaftStanding::votes)
                .ifPresent(known -> known.appliedIndex().ifPresent(index -> applied.put(voter, index))));
        return new Standings(
                committed, applied, leader.map(RaftStanding::voters).orElse(Set.of()));
    }

    /** Who does not answer counts as one that is behind. */
    private static Optional<RaftStanding> standing(CompletionStage<RaftStanding> answer) {
        try {
            return Optional.of(await(answer));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }

    private static <T> T await(CompletionStage<T> answer) throws ExecutionException, TimeoutException {
        try {
            return answer.toCompletableFuture().get(LONGEST_ANSWER.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while an agent was asked", e);
        }
    }

    private static String phrase(Exception failure) {
        return failure instanceof TimeoutException || failure.getCause() == null
                ? "it did not answer in time"
                : String.valueOf(failure.getCause().getMessage());
    }
}
