package io.ringrift.agent.state.model;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import java.io.IOException;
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

    Lock plain() {
        return new Lock(name, owner, token, expiresMillis, ttlMillis, Optional.empty());
    }

    public void write(Encoder out) throws IOException {
        out.text(name).text(owner).number(token).number(expiresMillis).number(ttlMillis);
    }

    public void writeWhole(Encoder out) throws IOException {
        write(out);
        out.optional(holder);
    }

    public static Lock read(Decoder in) throws IOException {
        return new Lock(in.text(), in.text(), in.counter(), in.number(), in.number(), Optional.empty());
    }

    public static Lock readWhole(Decoder in) throws IOException {
        return new Lock(in.text(), in.text(), in.counter(), in.number(), in.number(), in.optionalText());
    }
}
