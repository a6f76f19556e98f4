package io.ringrift.agent.state.backup;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Source;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.tables.Tables;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Optional;
import java.util.Queue;
import java.util.zip.CRC32;

/**
 * Reads a backup while its pieces still come, so that the last one leaves little to do: nothing else is applied meanwhile. What it makes is what
 * {@link StateImage#readBackup} makes of the same pieces; where there is any doubt, that has to be asked.
 */
final class EarlyRestore {
    /** So much of what came waits for the next piece: unpacking fails for good where it runs dry. */
    private static final int KEPT = 64 << 10;

    /** Unpacked at a time; a row is seldom longer. */
    private static final int STEP = 128 << 10;

    private final Queue<byte[]> packed = new ArrayDeque<>();
    private long packedBytes;
    private int packedAt;
    private Optional<Source> unpacked = Optional.empty();
    private long unpackedBytes;
    private byte[] buffer = new byte[STEP];
    private int at;
    private int end;
    private final CRC32 checksum = new CRC32();
    private final StateReader rows = new StateReader();
    private long maxHeapBytes;
    private boolean whole;
    private boolean doubtful;

    /**
     * @param limits of this moment
     * @param maxHeapBytes if the new state takes more, it is only checked and not kept
     */
    void add(byte[] piece, Backup.Limits limits, long maxHeapBytes) {
        this.maxHeapBytes = maxHeapBytes;
        packed.add(piece);
        packedBytes += piece.length;
        read(KEPT, limits);
    }

    /** When all pieces are there: whether the backup is sound. If not, {@link StateReader#verify} has the last word. */
    boolean end(Backup.Limits limits) {
        read(0, limits);
        return whole && !doubtful && rows.fits(limits);
    }

    /** Of a sound backup. Empty if there was no memory for it. */
    Optional<Tables> state() {
        return rows.state();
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
            while (rows.readNext(in, Formats.NEWEST_IN_HEAP)) {
                at = in.position();
                // The state's estimate leaves out some texts, which a backup can make as long as it likes.
                rows.keepAtMost(unpackedBytes > maxHeapBytes ? 0 : maxHeapBytes);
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
}
