package io.ringrift.agent.output;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * The format of an attempt's file: a header, then one record for each message. The files are never synced, so a crash
 * may leave anything at the end. Each record therefore has its length and checksum in front, and reading stops at the
 * first bad one.
 */
public final class OutputFile {
    /** A header is never longer. */
    public static final int HEADER_BYTES = 1024;

    private static final int VERSION = 1;
    private static final int FRAME_BYTES = 2 * Integer.BYTES;

    private OutputFile() {}

    /** A whole file with this content. */
    public static byte[] of(AttemptKey key, Transcript content) {
        byte[] header = frame(out -> key.write(out.tag(VERSION)));
        byte[] record = record(content);
        return ByteBuffer.allocate(header.length + record.length)
                .put(header)
                .put(record)
                .array();
    }

    /** What is appended to a file. */
    public static byte[] record(Transcript content) {
        return frame(content::write);
    }

    /** Empty if the file is damaged or has another version. */
    public static Optional<AttemptKey> key(byte[] start) {
        return next(ByteBuffer.wrap(start), in -> {
            if (in.tag() != VERSION) {
                throw Decoder.malformed("an unknown version");
            }
            return AttemptKey.read(in);
        });
    }

    public static Transcript content(byte[] file) {
        ByteBuffer rest = ByteBuffer.wrap(file);
        List<Transcript> records = new ArrayList<>();
        boolean intact = next(rest, Decoder::tag).isPresent();
        while (intact) {
            intact = next(rest, Transcript::read).map(records::add).isPresent();
        }
        return Transcript.merge(records);
    }

    private static byte[] frame(Encoder.Part part) {
        byte[] body = Encoder.bytes(part);
        return ByteBuffer.allocate(FRAME_BYTES + body.length)
                .putInt(body.length)
                .putInt(checksum(body))
                .put(body)
                .array();
    }

    private static <T> Optional<T> next(ByteBuffer rest, Decoder.Each<T> reader) {
        if (rest.remaining() < FRAME_BYTES) {
            return Optional.empty();
        }
        int length = rest.getInt();
        int checksum = rest.getInt();
        if (length < 0 || length > rest.remaining()) {
            return Optional.empty();
        }
        byte[] body = new byte[length];
        rest.get(body);
        try {
            return checksum == checksum(body) ? Optional.of(reader.read(new Decoder(body))) : Optional.empty();
        } catch (IOException malformed) {
            return Optional.empty();
        }
    }

    private static int checksum(byte[] bytes) {
        CRC32 crc = new CRC32();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
