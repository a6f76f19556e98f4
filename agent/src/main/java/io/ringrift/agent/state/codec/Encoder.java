package io.ringrift.agent.state.codec;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.CRC32;

/**
 * Writes entries, requests, answers and snapshots: numbers as varints, texts and bytes with their length in front. It either keeps
 * what it wrote, or hands it on to a sink piece by piece.
 */
public final class Encoder {
    private static final int PIECE = 8_192;

    /** A few small fields usually follow a large one, and should not double the buffer. */
    private static final int SLACK = 256;

    private final Optional<Sink> sink;
    private final Optional<DeferredBytes> later;
    private final CRC32 checksum = new CRC32();
    private byte[] buffer = new byte[64];
    private int length;

    Encoder() {
        this(Optional.empty(), Optional.empty());
    }

    public Encoder(Sink sink) {
        this(Optional.of(sink), Optional.empty());
    }

    private Encoder(Optional<Sink> sink, Optional<DeferredBytes> later) {
        this.sink = sink;
        this.later = later;
    }

    /** What writes a part. */
    @FunctionalInterface
    public interface Part {
        void write(Encoder out) throws IOException;
    }

    /** What writes one element of many. */
    @FunctionalInterface
    public interface Each<T> {
        void write(Encoder out, T element) throws IOException;
    }

    public static byte[] bytes(Part part) {
        return bytes(new Encoder(), part);
    }

    /** The bytes behind the last elements of many, which are left to {@code later} with what is before them. */
    static byte[] bytes(DeferredBytes later, Part part) {
        return bytes(new Encoder(Optional.empty(), Optional.of(later)), part);
    }

    private static byte[] bytes(Encoder out, Part part) {
        try {
            part.write(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Arrays.copyOf(out.buffer, out.length);
    }

    public Encoder tag(int value) throws IOException {
        room(1);
        buffer[length++] = (byte) value;
        return this;
    }

    /** Writes the ordinal, so the enum may only grow at its end. */
    public Encoder constant(Enum<?> value) throws IOException {
        return tag(value.ordinal());
    }

    public Encoder flag(boolean value) throws IOException {
        return tag(value ? 1 : 0);
    }

    /** A whole number of at least 0. */
    public Encoder number(long value) throws IOException {
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            tag((int) (rest & 0x7F) | 0x80);
            rest >>>= 7;
        }
        return tag((int) rest);
    }

    public Encoder optional(OptionalLong value) throws IOException {
        return value.isPresent() ? tag(1).number(value.getAsLong()) : tag(0);
    }

    public Encoder bytes(byte[] value) throws IOException {
        return number(value.length).encoded(value);
    }

    public Encoder text(String value) throws IOException {
        return bytes(value.getBytes(StandardCharsets.UTF_8));
    }

    public Encoder optional(Optional<String> value) throws IOException {
        return value.isPresent() ? tag(1).text(value.get()) : tag(0);
    }

    public Encoder texts(Collection<String> values) throws IOException {
        return many(values, Encoder::text);
    }

    /** Bytes that an encoder has written. */
    public Encoder encoded(byte[] bytes) throws IOException {
        room(bytes.length);
        System.arraycopy(bytes, 0, buffer, length, bytes.length);
        length += bytes.length;
        return this;
    }

    /** @param values values themselves: they may be written after the collection has changed */
    public <T> Encoder many(Collection<T> values, Each<T> each) throws IOException {
        number(values.size());
        if (later.isPresent()) {
            later.get().add(Arrays.copyOf(buffer, length));
            later.get().add(values, each);
            length = 0;
            return this;
        }
        for (T value : values) {
            each.write(this, value);
        }
        return this;
    }

    /** Writes the checksum of everything before it, and hands on what is left. */
    public void finish() throws IOException {
        flush();
        number(checksum.getValue());
        flush();
    }

    private void room(int more) throws IOException {
        if (sink.isPresent() && length >= PIECE) {
            flush();
        }
        if (length + more > buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.max(length + more + SLACK, buffer.length * 2));
        }
    }

    private void flush() throws IOException {
        checksum.update(buffer, 0, length);
        if (sink.isPresent()) {
            sink.get().write(buffer, 0, length);
            length = 0;
        }
    }
}
