package io.ringrift.agent.history.programs;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Finds nodes that claim an unbroken leadership across an epoch of another node. Pure, and not thread-safe. */
public final class EpochOwners {
    private final Set<Claim> claims = new HashSet<>();

    private record Claim(String node, long first, long last) {
        @Override
        public String toString() {
            return "%s led from epoch %d to %d".formatted(node, first, last);
        }
    }

    /** Returns the contradiction, if this claim is new and has one. */
    public Optional<String> claim(String node, long first, long last) {
        Claim claim = new Claim(node, first, last);
        if (!claims.add(claim)) {
            return Optional.empty();
        }
        return claims.stream()
                .filter(other -> !other.node.equals(node) && other.first <= last && first <= other.last)
                .findFirst()
                .map(other -> claim + ", but " + other);
    }
}
