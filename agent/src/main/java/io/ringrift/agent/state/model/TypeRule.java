package io.ringrift.agent.state.model;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import java.io.IOException;
import java.util.OptionalLong;

/**
 * Restricts the claims of one work type.
 *
 * @param limit how many items may be held at once, across all nodes
 */
public record TypeRule(String type, OptionalLong limit, boolean paused) {
    /** The rule of a type that is not restricted. */
    public static TypeRule none(String type) {
        return new TypeRule(type, OptionalLong.empty(), false);
    }

    /** How many more items may be claimed while {@code held} are held. */
    public long allows(long held) {
        return paused ? 0 : Math.max(0, limit.orElse(Long.MAX_VALUE) - held);
    }

    public void write(Encoder out) throws IOException {
        out.text(type).optional(limit).tag(paused ? 1 : 0);
    }

    public static TypeRule read(Decoder in) throws IOException {
        return new TypeRule(in.text(), in.optionalNumber(), in.flag());
    }
}
