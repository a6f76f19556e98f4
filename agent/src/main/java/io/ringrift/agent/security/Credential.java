package io.ringrift.agent.security;

import io.ringrift.agent.config.Secret;
import io.ringrift.agent.config.TokenRing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * The cluster's credential as this agent holds it now.
 *
 * <p>A rotation reaches the agents one by one. With a {@link TokenRing} the agent presents the ring's first token and
 * accepts all of them beside the credential, so the ring's writer decides when each step is safe. Without one it
 * presents the newest credential. A credential that was replaced is still accepted for {@link #GRACE}.
 * Where there was none before, there is nothing to be accepted longer: the new one counts at once.
 *
 * <p>Safe for use from any thread.
 */
public final class Credential {
    /** How long a replaced credential is still accepted. */
    public static final Duration GRACE = Duration.ofSeconds(60);

    private final AtomicReference<Held> held;
    private final TokenUsage usage = new TokenUsage();
    private volatile List<Secret> ring = List.of();

    /** @param current empty where the cluster has none */
    public Credential(Optional<Secret> current) {
        held = new AtomicReference<>(new Held(current, Optional.empty(), Duration.ZERO));
    }

    /** What to present to others; empty where the cluster has none. */
    public Optional<Secret> current() {
        List<Secret> tokens = ring;
        return tokens.isEmpty() ? held.get().current() : Optional.of(tokens.getFirst());
    }

    /** Whether {@code presented} is the credential, in the ring, or the one that was replaced less than {@link #GRACE} before {@code now}. */
    public boolean accepts(String presented, Duration now) {
        Held present = held.get();
        boolean isCurrent = matches(present.current(), presented);
        boolean isPrevious = matches(present.previous(), presented) && now.compareTo(present.previousUntil()) < 0;
        return isCurrent || isPrevious || ring.stream().anyMatch(token -> token.matches(presented));
    }

    /** Every token that may still be accepted. */
    public List<Secret> known() {
        Held present = held.get();
        return Stream.concat(Stream.of(present.current(), present.previous()).flatMap(Optional::stream), ring.stream())
                .distinct()
                .toList();
    }

    /** Puts another ring in force at {@code now}. Tokens that it lacks end at once. */
    public void replaceRing(Optional<TokenRing> next, Duration now) {
        usage.follow(next, now);
        ring = next.map(TokenRing::tokens).orElse(List.of());
    }

    public TokenUsage usage() {
        return usage;
    }

    /** What the ring's writer needs for its next step; empty without a ring. */
    public Optional<TokenUsage.Report> ringReport(Duration now) {
        return usage.report(held.get().current(), now);
    }

    /** Puts another credential in force at {@code now}; the same one again changes nothing. */
    public void replace(Optional<Secret> next, Duration now) {
        held.updateAndGet(present ->
                present.current().equals(next) ? present : new Held(next, present.current(), now.plus(GRACE)));
    }

    private static boolean matches(Optional<Secret> secret, String presented) {
        return secret.map(value -> value.matches(presented)).orElse(false);
    }

    private record Held(Optional<Secret> current, Optional<Secret> previous, Duration previousUntil) {}
}
