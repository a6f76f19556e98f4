package io.ringrift.agent.state.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Writes an ordinary gzip stream, but does not search for repetitions where that has just been in vain. For data such
 * as Base64, the search takes three quarters of the time and saves nothing. Not thread-safe.
 */
final class GzipWriter {
    private static final int BLOCK = 64 << 10;

    /** Data can begin to repeat while its letters stay the same, so the search is tried again. */
    private static final int MAX_UNSEARCHED_BLOCKS = 63;

    /** Blocks are alike if their entropies differ by less than this many bits for each byte. */
    private static final double SIMILAR_BITS = 0.1;

    /** The entropy is estimated from every seventh byte. A prime does not fall in step with aligned data. */
    private static final int STRIDE = 7;

    private final Gzip gzip;
    private final byte[] block = new byte[BLOCK];
    private int length;
    private double searchedBits;
    private int blocksToSkip;

    GzipWriter(OutputStream out) throws IOException {
        gzip = new Gzip(out);
    }

    void write(byte[] bytes, int from, int count) throws IOException {
        for (int done = 0; done < count; ) {
            int part = Math.min(count - done, BLOCK - length);
            System.arraycopy(bytes, from + done, block, length, part);
            done += part;
            length += part;
            if (length == BLOCK) {
                writeBlock();
                length = 0;
            }
        }
    }

    /** Writes the rest, and closes the stream. */
    void finish() throws IOException {
        gzip.write(block, 0, length);
        gzip.close();
    }

    private void writeBlock() throws IOException {
        double bits = entropyBits();
        if (blocksToSkip > 0 && Math.abs(bits - searchedBits) < SIMILAR_BITS) {
            gzip.compress(block, Deflater.HUFFMAN_ONLY);
            blocksToSkip--;
        } else {
            long packed = gzip.compress(block, Deflater.DEFAULT_STRATEGY);
            // Without the search, the block would have taken about its entropy.
            blocksToSkip = packed >= bits * BLOCK / Byte.SIZE ? MAX_UNSEARCHED_BLOCKS : 0;
            searchedBits = bits;
        }
    }

    private double entropyBits() {
        int[] counts = new int[1 << Byte.SIZE];
        for (int at = 0; at < BLOCK; at += STRIDE) {
            counts[Byte.toUnsignedInt(block[at])]++;
        }
        double samples = Math.ceilDiv(BLOCK, STRIDE);
        double nats = 0;
        for (int count : counts) {
            if (count > 0) {
                nats -= count / samples * Math.log(count / samples);
            }
        }
        return nats / Math.log(2);
    }

    private static final class Gzip extends GZIPOutputStream {
        Gzip(OutputStream out) throws IOException {
            super(out, BLOCK, true);
            // This takes a third of the time, for a backup that is a little larger.
            def.setLevel(Deflater.BEST_SPEED);
        }

        /** Returns how many bytes the block has become. */
        long compress(byte[] block, int strategy) throws IOException {
            def.setStrategy(strategy);
            // A new strategy applies only after the next call of the deflater.
            flush();
            long before = def.getBytesWritten();
            write(block);
            flush();
            return def.getBytesWritten() - before;
        }
    }
}
