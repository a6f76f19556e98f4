package io.ringrift.agent.output;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import java.io.IOException;

/** What an agent asks of a voter's store. The answer is {@link Stored}. */
public sealed interface VoterRequest {
    int VERSION = 1;

    record Append(AttemptKey key, Transcript content) implements VoterRequest {}

    record Read(AttemptKey key, long offset) implements VoterRequest {}

    /** The size of the output that it carries. */
    default int bytes() {
        return this instanceof Append append ? append.content().bytes() : 0;
    }

    default byte[] encode() {
        return Encoder.bytes(out -> {
            out.tag(VERSION);
            switch (this) {
                case Append(var key, var content) -> {
                    key.write(out.tag(0));
                    content.write(out);
                }
                case Read(var key, var offset) -> {
                    key.write(out.tag(1));
                    out.number(offset);
                }
            }
        });
    }

    static VoterRequest decode(byte[] message) throws IOException {
        Decoder in = Decoder.ofVersion(VERSION, message);
        VoterRequest request = in.flag()
                ? new Read(AttemptKey.read(in), in.number())
                : new Append(AttemptKey.read(in), Transcript.read(in));
        in.end();
        return request;
    }
}
