package io.ringrift.operator.kube;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringrift.operator.model.Obstacle;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Writes objects, and makes an {@link Obstacle} of a write that the API server refuses or leaves unanswered. Thread-safe. */
public final class ObjectWrites {
    /** A webhook may take 30 s, and only then does the API server name it. */
    public static final Duration TIMEOUT = Duration.ofSeconds(35);

    private static final Duration TRY_AGAIN = Duration.ofSeconds(30);

    private final Duration tryAgain;
    private final InstantSource clock;
    private final Refusals refusals = new Refusals();
    private final SlowRequests requests;

    public ObjectWrites(InstantSource clock) {
        this(clock, TRY_AGAIN);
    }

    /** @param tryAgain how long a refusal counts */
    public ObjectWrites(InstantSource clock, Duration tryAgain) {
        this.tryAgain = tryAgain;
        this.clock = clock;
        this.requests = new SlowRequests(clock);
    }

    /**
     * What {@code attempt} says, or what the API server refuses it with; no attempt is made where the same was refused a moment ago.
     *
     * @throws KubernetesClientException if the API server is not well
     */
    public Optional<Obstacle> attempt(HasMetadata wanted, Supplier<Optional<Obstacle>> attempt) {
        Optional<Obstacle> known = refusals.known(wanted, clock.instant());
        if (known.isPresent()) {
            return known;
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
            Obstacle refusal = Refusals.obstacle(e, wanted);
            refusals.remember(wanted, refusal, clock.instant().plus(tryAgain));
            return Optional.of(refusal);
        }
    }

    /**
     * Makes the request of an {@link #attempt}.
     *
     * @param written gets the answer on the caller's thread, if that comes soon
     */
    public <T extends HasMetadata> Optional<Obstacle> write(T wanted, Supplier<T> request, Consumer<T> written) {
        ObjectKey object = ObjectKey.of(wanted);
        Optional<T> answer = call(wanted, request);
        if (answer.isPresent()) {
            written.accept(answer.get());
            return Optional.empty();
        }
        return Optional.of(refusals.last(wanted)
                .or(() -> Optional.of(Obstacle.outage(wanted, SlowRequests.SILENCE))
                        .filter(any -> requests.hasWaited(object, SlowRequests.WORTH_TELLING)))
                .orElseGet(() -> Obstacle.unanswered(wanted)));
    }

    /** An {@link #attempt} that is nothing but a request. */
    public Optional<Obstacle> send(HasMetadata wanted, Runnable request) {
        Supplier<HasMetadata> sent = () -> {
            request.run();
            return wanted;
        };
        return attempt(wanted, () -> write(wanted, sent, written -> {}));
    }

    /** A slow request's failure says nothing about a correction that was made meanwhile. */
    private <T extends HasMetadata> Optional<T> call(T wanted, Supplier<T> request) {
        try {
            return requests.call(ObjectKey.of(wanted), () -> {
                try {
                    return request.get();
                } catch (KubernetesClientException e) {
                    throw new Failed(wanted, e);
                }
            });
        } catch (Failed failed) {
            if (failed.wanted.equals(wanted)) {
                throw failed.answer;
            }
            if (Refusals.isRefusal(failed.answer)) {
                // Its words stand until the next request has an answer: a Secret that is yet to be made is never the
                // same twice.
                refusals.remember(failed.wanted, Refusals.obstacle(failed.answer, failed.wanted), clock.instant());
            }
            return call(wanted, request);
        }
    }

    private static final class Failed extends RuntimeException {
        private static final long serialVersionUID = 1;

        final HasMetadata wanted;
        final KubernetesClientException answer;

        Failed(HasMetadata wanted, KubernetesClientException answer) {
            super(answer);
            this.wanted = wanted;
            this.answer = answer;
        }
    }
}
