package io.ringrift.agent.state;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.DeferredBytes;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.Source;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Formats;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * A backup: a snapshot of what users put in, compressed; without leaders and without what is remembered for retries. It is made piece by piece, so that whoever
 * reads it slowly holds up nobody and costs no memory. Not safe for use by several threads.
 */
public final class Backup {
    /** What {@link Command.Restore} takes; never changed. */
    static final Limits FIRST = new Limits(16 << 20, 24 << 20, Long.MAX_VALUE, Formats.PLAIN);

    /** What {@link Command.RestoreLarge} takes; never changed. */
    static final Limits LARGE = new Limits(32 << 20, 32 << 20, 32 << 20, Formats.PLAIN);

    /** Before a piece is handed out. */
    private static final int PIECE = 64 << 10;

    private final DeferredBytes content;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(2 * PIECE);
    private final GZIPOutputStream packed;
    private final Encoder out;
    private boolean ended;

    /**
     * In bytes.
     *
     * @param state as it is estimated while it is held
     * @param version the newest of a snapshot
     */
    record Limits(long packed, long unpacked, long state, int version) {

        /** What {@link Command.RestoreAny} takes: whatever fits into a state of that limit, with what is finished and however it is encoded. */
        static Limits of(long limit, int version) {
            return any(largest(limit), version);
        }

        private static Limits any(long most, int version) {
            return new Limits(most, most, most, version);
        }
    }

    /** The commands that restore one; each takes more than those before, and is read by fewer versions. */
    private enum Form {
        FIRST,
        LARGE,
        ANY,
        VERSION_3
    }

    /** What a restore of a backup takes. */
    public static final class Needs {
        private final Form form;
        private final long bytes;

        private Needs(Form form, long bytes) {
            this.form = form;
            this.bytes = bytes;
        }

        /** Whether a state has to have a limit above the usual one for it. */
        public boolean isBeyondUsualLimit() {
            return !fits(Budget.MAX_BYTES);
        }

        /** Whether it can be restored where the state has that limit. */
        public boolean fits(long limit) {
            return bytes <= largest(limit);
        }

        /** One piece of it, for the log. */
        public Command piece(long id, int number, boolean last, byte[] content) {
            return switch (form) {
                case FIRST -> new Command.Restore(id, number, last, content);
                case LARGE -> new Command.RestoreLarge(id, number, last, content);
                case ANY -> new Command.RestoreAny(id, number, last, content);
                case VERSION_3 -> new Command.RestoreVersion3(id, number, last, content);
            };
        }
    }

    private Backup(DeferredBytes content) throws IOException {
        this.content = content;
        this.packed = new GZIPOutputStream(bytes, 8_192) {
            {
                // A third of the time, for a backup that is a little larger.
                def.setLevel(Deflater.BEST_SPEED);
            }
        };
        this.out = new Encoder(packed::write);
    }

    /** Of what is in {@code state} now, which may change while this is read. Quick, whatever there is. */
    public static Backup of(ReplicatedState state) {
        try {
            return new Backup(state.freeze());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** The next bytes of it; none at the end. */
    public byte[] next() throws IOException {
        while (!ended && bytes.size() < PIECE) {
            if (!content.writeNext(out)) {
                out.finish();
                packed.finish();
                ended = true;
            }
        }
        byte[] piece = bytes.toByteArray();
        bytes.reset();
        return piece;
    }

    /** What a backup takes at most, compressed and unpacked, where what is not finished may take {@code limit} bytes: texts may be longer there, and the rest comes on top. */
    static long largest(long limit) {
        return limit + limit / 2;
    }

    /**
     * Reads a backup as a restore will do.
     *
     * @param source the whole of it
     * @param length its bytes
     * @param most what this process has room for, in bytes: see {@link StateMemory#largestBackupBytes}
     * @throws IOException it is damaged, or larger than that
     */
    public static Needs check(Source source, int length, long most) throws IOException {
        long[] unpacked = {0};
        int[] version = {0};
        Limits limits = Limits.any(most, Formats.NEWEST);
        Source content = unpack(source, limits.unpacked);
        ReplicatedState state = ReplicatedState.ofBackup(
                (to, from, wanted) -> {
                    int count = content.read(to, from, wanted);
                    version[0] = unpacked[0] == 0 && count > 0 ? to[from] : version[0];
                    unpacked[0] += Math.max(0, count);
                    return count;
                },
                limits);
        long largest = Math.max(Math.max(length, unpacked[0]), state.bytes());
        if (version[0] > LARGE.version || largest > LARGE.state) {
            return new Needs(version[0] > Formats.LEASES ? Form.VERSION_3 : Form.ANY, largest);
        }
        return new Needs(length > FIRST.packed || unpacked[0] > FIRST.unpacked ? Form.LARGE : Form.FIRST, largest);
    }

    /** What it holds; fails beyond {@code most} bytes, whatever they were compressed to. */
    static Source unpack(Source compressed, long most) throws IOException {
        InputStream in = new GZIPInputStream(
                new InputStream() {
                    @Override
                    public int read() throws IOException {
                        byte[] one = new byte[1];
                        return compressed.read(one, 0, 1) < 1 ? -1 : one[0] & 0xFF;
                    }

                    @Override
                    public int read(byte[] to, int from, int length) throws IOException {
                        return compressed.read(to, from, length);
                    }
                },
                8_192);
        long[] left = {most};
        return (to, from, length) -> {
            int count = in.read(to, from, length);
            left[0] -= Math.max(0, count);
            if (left[0] < 0) {
                throw Decoder.malformed("more than " + most + " bytes");
            }
            return count;
        };
    }
}
