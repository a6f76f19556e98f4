package io.ringrift.agent.state;

import io.ringrift.agent.state.codec.Sink;
import java.io.IOException;

/** The whole state of one moment, to be written once, while that goes on to change. */
@FunctionalInterface
public interface Snapshot {
    void writeTo(Sink sink) throws IOException;
}
