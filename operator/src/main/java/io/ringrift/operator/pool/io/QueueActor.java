package io.ringrift.operator.pool.io;

import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.agents.AgentSync;
import io.ringrift.operator.agents.QueueClient;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.observation.PodFailure;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.pool.PoolPod;
import io.ringrift.operator.pool.Reason;
import io.ringrift.operator.pool.ScalePlan;
import io.ringrift.operator.work.Interruptions;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes the changes that one pool needs in the work queue: cordons and reports. Used by the pool's thread alone. */
final class QueueActor {
    /** A failure is usually a change of leader. */
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(3);

    private final AgentSync agents;
    private final InstantSource clock;
    private final Backoff asking;
    private final Map<String, PodFailure> reported = new HashMap<>();

    QueueActor(AgentSync agents, InstantSource clock) {
        this.agents = agents;
        this.clock = clock;
        this.asking = new Backoff(clock, AFTER_FAILURE);
    }

    /** What the queue has refused a moment ago. */
    Optional<Reason> refusal() {
        return asking.problem().filter(any -> asking.isWaiting());
    }

    /** Cordons the draining pods, and releases those that stay after all. */
    void cordon(PoolView view, ScalePlan plan) {
        if (!(view.queue() instanceof QueueObservation.Read queue)) {
            return;
        }
        Function<String, Duration> left = pod -> queue.cordons().getOrDefault(pod, Duration.ZERO);
        // A successor may have set or lifted any cordon, so without the Lease they are only renewed.
        boolean holdsLease = agents.holdsLease();
        plan.release().stream()
                .filter(any -> holdsLease)
                .limit(PoolActor.MOST_AT_ONCE)
                .forEach(pod -> change(view, at -> at.releasePoolPod(pod)));
        // A grace period may outlast a cordon, and a worker that ignores SIGTERM would then claim again.
        Stream<String> terminating = view.pods().stream()
                .filter(pod -> pod.isLeaving() && pod.takesPlace(clock.instant()))
                .map(PoolPod::name)
                .filter(queue.cordons()::containsKey);
        Stream.concat(plan.draining().stream().map(ScalePlan.Drain::pod), terminating)
                .filter(pod -> left.apply(pod).compareTo(QueueClient.RENEW_BELOW) < 0)
                .filter(pod -> holdsLease || queue.cordons().containsKey(pod))
                .sorted(Comparator.comparing(left))
                .limit(PoolActor.MOST_AT_ONCE)
                .forEach(pod -> change(view, at -> at.cordonPoolPod(pod, false)));
    }

    /** Has the work of evicted and crashed pods charged an attempt, and returns the Events that say so. */
    List<Transition> reportFailures(PoolView view) {
        reported.keySet().retainAll(view.pods().stream().map(PoolPod::name).collect(Collectors.toSet()));
        List<Transition> events = new ArrayList<>();
        for (PoolPod pod : view.pods()) {
            if (view.queue() instanceof QueueObservation.Read && isUnreported(pod)) {
                PodFailure failure = pod.details().failure().orElseThrow();
                ask(
                                view,
                                at -> at.report(pod.name(), failure),
                                "ReportRefused",
                                "Cannot report the termination of " + pod.name() + ": ")
                        .ifPresent(items -> {
                            reported.put(pod.name(), failure);
                            Interruptions.charged(pod.name(), failure, items).ifPresent(events::add);
                        });
            }
        }
        return events;
    }

    /** False if the pod has taken work since the reading, or if it is the only record of an eviction. */
    boolean allows(PoolView view, ScalePlan.Removal removal) {
        if (removal.cause() == ScalePlan.Cause.ENDED && !view.queue().isSwitchedOff()) {
            return view.pods().stream().noneMatch(pod -> pod.name().equals(removal.pod()) && isUnreported(pod));
        }
        return !removal.ifIdle() || (agents.holdsLease() && change(view, at -> at.cordonPoolPod(removal.pod(), true)));
    }

    private boolean isUnreported(PoolPod pod) {
        return pod.details()
                .failure()
                .filter(failure -> !failure.equals(reported.get(pod.name())))
                .isPresent();
    }

    private boolean change(PoolView view, Function<QueueClient, Future<Boolean>> request) {
        return ask(view, request, "CordonRefused", "A pod cannot be cordoned: ").orElse(false);
    }

    /** Empty if the queue does not answer. After a failure the other requests wait too. */
    private <T> Optional<T> ask(
            PoolView view, Function<QueueClient, Future<T>> request, String reason, String preface) {
        if (asking.isWaiting()) {
            return Optional.empty();
        }
        try {
            return view.cluster()
                    .map(cluster -> agents.atQueue(ResourceID.fromResource(cluster), clock.instant(), request)
                            .toCompletableFuture()
                            .join());
        } catch (CompletionException failure) {
            asking.refused(reason, preface + failure.getCause().getMessage());
            return Optional.empty();
        }
    }
}
