package io.ringrift.agent.security;

import io.ringrift.agent.config.Secret;
import io.ringrift.agent.config.TokenRing;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Tracks which of a ring's other tokens clients still send, so that a rotation ends none too early. Thread-safe. */
public final class TokenUsage {
    /** A token that no client has sent for this long is unused. */
    static final Duration QUIET = Duration.ofMinutes(5);

    /** A local program may write rarely. Its last token counts for this long, unless it sends another. */
    static final Duration LOCAL_MEMORY = Duration.ofDays(1);

    /** When each token joined the ring, or lost the first place in it. */
    private final Map<Secret, Duration> watchedSince = new HashMap<>();

    private final Map<Secret, Duration> lastSent = new HashMap<>();
    private Optional<TokenRing> ring = Optional.empty();
    private Optional<Secret> lastLocal = Optional.empty();
    private Duration lastLocalAt = Duration.ZERO;

    /**
     * Names tokens by their position in the ring, because even a hash would let strangers test guesses. A token is in
     * neither list while it is too early to tell.
     *
     * @param lacksCredential the configured credential is not in the ring yet
     */
    public record Report(OptionalLong revision, boolean lacksCredential, List<Integer> used, List<Integer> unused) {}

    synchronized void follow(Optional<TokenRing> next, Duration now) {
        ring = next;
        List<Secret> others =
                next.stream().flatMap(known -> known.tokens().stream().skip(1)).toList();
        watchedSince.keySet().retainAll(others);
        lastSent.keySet().retainAll(others);
        others.forEach(token -> watchedSince.putIfAbsent(token, now));
    }

    /** Notes that a client, not another agent, sent this token. */
    public synchronized void sent(Secret token, boolean fromLoopback, Duration now) {
        if (watchedSince.containsKey(token)) {
            lastSent.put(token, now);
        }
        if (fromLoopback) {
            lastLocal = Optional.of(token);
            lastLocalAt = now;
        }
    }

    synchronized Optional<Report> report(Optional<Secret> credential, Duration now) {
        return ring.map(known -> new Report(
                known.revision(),
                credential.filter(token -> !known.tokens().contains(token)).isPresent(),
                positions(known, token -> isUsed(token, now)),
                positions(known, token -> !isUsed(token, now) && !isWithin(watchedSince.get(token), QUIET, now))));
    }

    private boolean isUsed(Secret token, Duration now) {
        boolean recently = lastSent.containsKey(token) && isWithin(lastSent.get(token), QUIET, now);
        return recently || (lastLocal.equals(Optional.of(token)) && isWithin(lastLocalAt, LOCAL_MEMORY, now));
    }

    private static boolean isWithin(Duration moment, Duration span, Duration now) {
        return now.minus(moment).compareTo(span) < 0;
    }

    private static List<Integer> positions(TokenRing ring, Predicate<Secret> wanted) {
        return IntStream.range(1, ring.tokens().size())
                .filter(position -> wanted.test(ring.tokens().get(position)))
                .boxed()
                .toList();
    }
}
