package io.ringrift.agent.state.model;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Keeps new work away from a node. A node has at most one cordon of each owner.
 *
 * @param sinceMillis when it was first set; a renewal keeps this
 * @param expiresMillis empty if it lasts until it is removed
 */
public record Cordon(String node, String owner, Optional<String> reason, long sinceMillis, OptionalLong expiresMillis) {
    public void write(Encoder out) throws IOException {
        out.text(node).text(owner).optional(reason).number(sinceMillis).optional(expiresMillis);
    }

    public static Cordon read(Decoder in) throws IOException {
        return new Cordon(in.text(), in.text(), in.optionalText(), in.number(), in.optionalNumber());
    }
}
