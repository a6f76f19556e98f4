package io.ringrift.operator.kube;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Makes requests that admission webhooks may hold for half a minute, and waits for them only briefly: the thread that looks at a cluster has its leader to
 * follow, and other clusters wait for that thread. A slow request goes on by itself, and a later look learns how it ended. At most one is under way for an
 * object. Thread-safe, as long as one thread at a time asks about the same object.
 */
public final class SlowRequests {
    static final int MOST_IN_A_NAMESPACE = 32;

    /** A busy API server has answered by then. */
    static final Duration WORTH_TELLING = Duration.ofSeconds(10);

    static final String SILENCE =
            "the API server has not answered the request; an admission webhook may be hanging: kubectl"
                    + " get validatingwebhookconfigurations,mutatingwebhookconfigurations";

    /** Beyond this, only a namespace in which none hangs may make a request. */
    private static final int MOST = 512;

    private static final Duration WAIT = Duration.ofSeconds(2);

    /** While another request of the namespace hangs, this one probably will. */
    private static final Duration BRIEF_WAIT = Duration.ofMillis(200);

    /** Nobody asks any more about a cluster that was deleted. */
    private static final Duration KEPT = Duration.ofMinutes(2);

    private final InstantSource clock;
    private final Map<ObjectKey, Slow> slow = new ConcurrentHashMap<>();

    private record Slow(CompletableFuture<?> answer, Instant since) {}

    SlowRequests(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * The answer, if it comes soon. Empty: look again, and decide anew what to ask. Either there is no answer yet, or too many requests hang, or an earlier
     * request has changed the object meanwhile.
     *
     * @throws RuntimeException what this request failed with, or the slow one before it
     */
    <T> Optional<T> call(ObjectKey object, Supplier<T> request) {
        Instant now = clock.instant();
        slow.values()
                .removeIf(old -> old.answer.isDone() && old.since.plus(KEPT).isBefore(now));
        if (slow.containsKey(object)) {
            settle(object);
            return Optional.empty();
        }
        List<Slow> hanging = hanging(object.namespace());
        if (isFull(hanging)) {
            return Optional.empty();
        }
        CompletableFuture<T> answer = CompletableFuture.supplyAsync(request, Thread::startVirtualThread);
        Duration wait = hanging.isEmpty() ? WAIT : BRIEF_WAIT;
        Optional<T> soon = result(answer.thenApply(Optional::of)
                .completeOnTimeout(Optional.empty(), wait.toMillis(), TimeUnit.MILLISECONDS));
        if (soon.isEmpty()) {
            slow.put(object, new Slow(answer, now));
        }
        return soon;
    }

    /** Forgets an object's slow request if it has ended, and throws what it failed with. */
    void settle(ObjectKey object) {
        Slow earlier = slow.get(object);
        if (earlier != null && earlier.answer.isDone()) {
            slow.remove(object);
            result(earlier.answer);
        }
    }

    /** Whether an object's request has had no answer for so long; for one that had to stay back, whether any of its namespace has. */
    boolean hasWaited(ObjectKey object, Duration time) {
        Slow own = slow.get(object);
        List<Slow> ahead = own == null ? hanging(object.namespace()) : List.of(own);
        return (own != null || isFull(ahead))
                && ahead.stream().anyMatch(each -> !each.since.plus(time).isAfter(clock.instant()));
    }

    private boolean isFull(List<Slow> ofANamespace) {
        long all = slow.values().stream().filter(each -> !each.answer.isDone()).count();
        return ofANamespace.size() >= (all < MOST ? MOST_IN_A_NAMESPACE : 1);
    }

    private List<Slow> hanging(String namespace) {
        return slow.entrySet().stream()
                .filter(each -> each.getKey().namespace().equals(namespace)
                        && !each.getValue().answer.isDone())
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Waits for a request on another thread, and throws what that threw. */
    public static <T> T result(CompletableFuture<T> answer) {
        try {
            return answer.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }
}
