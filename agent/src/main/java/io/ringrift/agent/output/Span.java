package io.ringrift.agent.output;

import java.util.Arrays;

/**
 * Output without a gap.
 *
 * @param offset how many bytes the attempt had printed before
 * @param bytes UTF-8
 */
public record Span(long offset, byte[] bytes) {
    public long end() {
        return offset + bytes.length;
    }

    /** The part before a position. */
    Span before(long position) {
        return new Span(offset, Arrays.copyOf(bytes, index(position)));
    }

    /** The part from a position on. */
    Span from(long position) {
        int index = index(position);
        return index == 0 ? this : new Span(offset + index, Arrays.copyOfRange(bytes, index, bytes.length));
    }

    /** A position inside a character stands for the end of that character. */
    private int index(long position) {
        int index = Math.clamp(position - offset, 0, bytes.length);
        while (index > 0 && index < bytes.length && (bytes[index] & 0xC0) == 0x80) {
            index++;
        }
        return index;
    }
}
