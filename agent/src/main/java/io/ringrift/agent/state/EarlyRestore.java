package io.ringrift.agent.state;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Source;
import io.ringrift.agent.state.codec.TableReader;
import io.ringrift.agent.state.model.Formats;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Optional;
import java.util.Queue;
import java.util.zip.CRC32;

/**
 * Reads a backup while its pieces still come, so that the last one leaves little to do: nothing else is applied meanwhile. What it makes is what
 * {@link ReplicatedState#ofBackup} makes of the same pieces; where there is any doubt, that has to be asked.
 */
final class EarlyRestore {
    /** So much of what came waits for the next piece: unpacking fails for good where it runs dry. */
    private static final int KEPT = 64 << 10;

    /** Unpacked at a time; a row is seldom longer. */
    private static final int STEP = 1 << 20;

    private final Queue<byte[]> packed = new ArrayDeque<>();
    private long packedBytes;
    private int packedAt;
    private Optional<Source> unpacked = Optional.empty();
    private long unpackedBytes;
    private byte[] buffer = new byte[STEP];
    private int at;
    private int end;
    private final CRC32 checksum = new CRC32();
    private ReplicatedState state = new ReplicatedState();
    private Queue<TableReader> tables;
    private int version;
    /** In the first of {@link #tables}; negative: it has not begun. */
    private long rowsLeft = -1;

    private boolean whole;
    private boolean doubtful;

    /** @param limits of this moment */
    void add(byte[] piece, Backup.Limits limits) {
        packed.add(piece);
        packedBytes += piece.length;
        read(KEPT, limits);
    }

    /** When all pieces are there. Empty: {@link ReplicatedState#ofBackup} has to say what is wrong, if anything is. */
    Optional<ReplicatedState> end(Backup.Limits limits) {
        read(0, limits);
        boolean fits = version <= limits.version() && state.bytes() <= limits.state();
        return whole && fits && !doubtful ? Optional.of(state) : Optional.empty();
    }

    private void read(int kept, Backup.Limits limits) {
        try {
            while (!doubtful && (packedBytes > kept || kept == 0) && unpack(kept)) {
                doubtful = unpackedBytes > limits.unpacked() || whole;
                readRows();
            }
        } catch (IOException damaged) {
            doubtful = true;
        }
        if (doubtful) {
            packed.clear();
            buffer = new byte[0];
        }
    }

    /** Returns false where nothing more came. */
    private boolean unpack(int kept) throws IOException {
        if (unpacked.isEmpty()) {
            unpacked = Optional.of(Backup.unpack(this::take, Long.MAX_VALUE));
        }
        System.arraycopy(buffer, at, buffer, 0, end - at);
        end -= at;
        at = 0;
        if (end > buffer.length / 2) {
            buffer = Arrays.copyOf(buffer, buffer.length * 2);
        }
        int before = end;
        while (end < buffer.length && (packedBytes > kept || kept == 0)) {
            int count = unpacked.get().read(buffer, end, buffer.length - end);
            if (count <= 0) {
                break;
            }
            end += count;
        }
        unpackedBytes += end - before;
        return end > before;
    }

    private int take(byte[] to, int from, int length) {
        if (packed.isEmpty()) {
            return -1;
        }
        byte[] first = packed.peek();
        int count = Math.min(length, first.length - packedAt);
        System.arraycopy(first, packedAt, to, from, count);
        packedAt += count;
        packedBytes -= count;
        if (packedAt == first.length) {
            packed.remove();
            packedAt = 0;
        }
        return count;
    }

    /** As many as are there. */
    private void readRows() throws IOException {
        Decoder in = new Decoder(buffer, at, end);
        int from = at;
        try {
            while (tables == null || !tables.isEmpty()) {
                readNext(in);
                at = in.position();
            }
            checksum.update(buffer, from, at - from);
            from = at;
            if (in.number() != checksum.getValue()) {
                throw Decoder.malformed("the checksum differs");
            }
            at = in.position();
            whole = at == end;
            doubtful |= !whole;
        } catch (Decoder.CutException more) {
            checksum.update(buffer, from, at - from);
        }
    }

    private void readNext(Decoder in) throws IOException {
        if (tables == null) {
            // What was read of a head that was cut would else be there twice.
            state = new ReplicatedState();
            version = state.readHead(in, Formats.NEWEST);
            tables = new ArrayDeque<>(state.rows(version));
        } else if (rowsLeft < 0) {
            tables.element().head().read(in);
            rowsLeft = in.number();
        } else if (rowsLeft == 0) {
            tables.remove();
            rowsLeft = -1;
        } else {
            tables.element().row().read(in);
            rowsLeft--;
        }
    }
}
