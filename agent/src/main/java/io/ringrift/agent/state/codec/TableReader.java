package io.ringrift.agent.state.codec;

import java.io.IOException;

/**
 * How a table of a snapshot is read into an empty one. Whatever fails for want of bytes may be called again with more of them.
 *
 * @param head reads what stands before the number of rows
 * @param row reads the next row
 */
public record TableReader(Reading head, Reading row) {
    @FunctionalInterface
    public interface Reading {
        void read(Decoder in) throws IOException;
    }
}
