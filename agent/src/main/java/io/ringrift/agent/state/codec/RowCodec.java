package io.ringrift.agent.state.codec;

import java.io.IOException;

/** Writes and reads the rows of one table of a snapshot. */
public record RowCodec<T>(Encoder.Each<T> writer, Decoder.Each<T> reader) {
    public void write(Encoder out, T row) throws IOException {
        writer.write(out, row);
    }

    public T read(Decoder in) throws IOException {
        return reader.read(in);
    }
}
