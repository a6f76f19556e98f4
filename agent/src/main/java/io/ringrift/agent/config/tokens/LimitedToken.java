package io.ringrift.agent.config.tokens;

import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * What a limited token may do. The token itself is not known here.
 *
 * @param sha256 the hash of the token, in hexadecimal digits
 * @param types the work types that it is limited to, sorted; empty for all types
 * @param lease how long a claim with it lasts without a heartbeat
 */
public record LimitedToken(
        String name, String sha256, Role role, Set<String> types, Optional<Instant> expires, Duration lease) {
    /** No name contains this, so a node id belongs to one token at most. */
    private static final String NODE_SEPARATOR = "--";

    public enum Role {
        WORKER,
        SUBMIT,
        READ;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public boolean allowsType(String type) {
        return types.isEmpty() || types.contains(type);
    }

    /** The start of every node id that belongs to it. */
    public String nodePrefix() {
        return name + NODE_SEPARATOR;
    }

    public boolean isExpired(Instant now) {
        return expires.filter(end -> !now.isBefore(end)).isPresent();
    }
}
