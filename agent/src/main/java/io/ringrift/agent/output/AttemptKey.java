package io.ringrift.agent.output;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import java.io.IOException;

/** Names one attempt of a work item. */
public record AttemptKey(ItemKey item, int attempt) {
    void write(Encoder out) throws IOException {
        item.write(out);
        out.number(attempt);
    }

    static AttemptKey read(Decoder in) throws IOException {
        return new AttemptKey(ItemKey.read(in), in.number(Integer.MAX_VALUE));
    }
}
