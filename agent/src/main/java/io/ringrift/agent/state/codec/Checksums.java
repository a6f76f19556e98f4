package io.ringrift.agent.state.codec;

import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/** Tells contents apart without keeping them. */
public final class Checksums {
    private Checksums() {}

    /** Two checksums with different polynomials make 63 bits, so two contents practically never collide. */
    public static long of(byte[] bytes) {
        CRC32 high = new CRC32();
        CRC32C low = new CRC32C();
        high.update(bytes);
        low.update(bytes);
        return (high.getValue() << 32 | low.getValue()) & Long.MAX_VALUE;
    }
}
