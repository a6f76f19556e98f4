package io.ringrift.agent.state.model;

import java.util.Optional;

/**
 * A lock that somebody holds.
 *
 * @param token the fencing token: higher than that of every lock that was acquired before, of whatever name
 * @param expiresMillis by the leader's clock, in milliseconds since 1970
 * @param ttlMillis for how long it was acquired, and is renewed
 * @param holder who of those that ask in the owner's name has it; empty: they are not told apart
 */
public record Lock(String name, String owner, long token, long expiresMillis, long ttlMillis, Optional<String> holder) {
    private static final int OVERHEAD = 250;

    /** What it takes, in bytes, estimated. */
    public long size() {
        return OVERHEAD
                + 2L
                        * (name.length()
                                + owner.length()
                                + holder.map(String::length).orElse(0));
    }

    /** Whether whoever asks so has it. */
    public boolean isHeldBy(String byOwner, Optional<String> byHolder) {
        return owner.equals(byOwner) && holder.equals(byHolder);
    }

    /** Whether a lock of the first version can be all of this. */
    public boolean isPlain() {
        return holder.isEmpty();
    }

    public Lock plain() {
        return new Lock(name, owner, token, expiresMillis, ttlMillis, Optional.empty());
    }
}
