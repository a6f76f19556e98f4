package io.ringrift.operator.apply;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringrift.operator.desired.Obstacle;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Writes objects, and makes an {@link Obstacle} of a write that the API server refuses or leaves unanswered. Thread-safe. */
final class ObjectWrites {
    /** A webhook may take 30 s, and only then does the API server name it. */
    static final Duration TIMEOUT = Duration.ofSeconds(35);

    /** A busy API server has answered by then. */
    private static final Duration WORTH_TELLING = Duration.ofSeconds(10);

    private final InstantSource clock;
    private final Refusals refusals = new Refusals();
    private final SlowRequests requests;

    ObjectWrites(InstantSource clock) {
        this.clock = clock;
        this.requests = new SlowRequests(clock);
    }

    /**
     * What {@code attempt} says, or what the API server refuses it with; no attempt is made where the same was refused a moment ago.
     *
     * @throws KubernetesClientException if the API server is not well
     */
    Optional<Obstacle> attempt(HasMetadata wanted, Supplier<Optional<Obstacle>> attempt) {
        Optional<String> known = refusals.known(wanted, clock.instant());
        if (known.isPresent()) {
            return Optional.of(Obstacle.refused(wanted, known.get()));
        }
        try {
            Optional<Obstacle> obstacle = attempt.get();
            if (obstacle.isEmpty()) {
                refusals.forget(wanted);
            }
            return obstacle;
        } catch (KubernetesClientException e) {
            if (!Refusals.isRefusal(e)) {
                throw e;
            }
            refusals.remember(wanted, Refusals.words(e), clock.instant());
            return Optional.of(Obstacle.refused(wanted, Refusals.words(e)));
        }
    }

    /**
     * Makes the request of an {@link #attempt}.
     *
     * @param written gets the answer on the caller's thread, if that comes soon
     */
    <T extends HasMetadata> Optional<Obstacle> write(T wanted, Supplier<T> request, Consumer<T> written) {
        ObjectKey object = ObjectKey.of(wanted);
        Optional<T> answer = requests.call(object, request);
        if (answer.isPresent()) {
            written.accept(answer.get());
            return Optional.empty();
        }
        String silence =
                "the API server leaves the request unanswered; an admission webhook may hang: kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations";
        return Optional.of(refusals.last(object)
                .or(() -> Optional.of(silence).filter(words -> requests.hasWaited(object, WORTH_TELLING)))
                .map(words -> Obstacle.refused(wanted, words))
                .orElseGet(() -> Obstacle.unanswered(wanted)));
    }
}
