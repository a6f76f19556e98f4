package io.ringrift.agent.state.codec;

import java.io.IOException;

/**
 * Writes whatever it reads to an encoder, and replaces every {@link #counter} on the way. It also limits and measures
 * the memory that each row takes, so that no length or count in the input can fill the heap.
 */
public final class CopyingDecoder extends Decoder {
    /** The largest number that every JSON parser reads exactly. */
    public static final long MAX_EXACT = (1L << 53) - 1;

    private static final int ARRAY_OVERHEAD = 16;
    private static final int STRING_OVERHEAD = 24;

    private final Encoder out;
    private final long replacement;
    private boolean copies = true;
    private long highestCounter;
    private long highestNumber;
    private long allowed;
    private long heapBytes;
    private String firstText = "";
    private boolean hasText;

    /** @param replacement what is written for every counter */
    public CopyingDecoder(Source source, Encoder out, long replacement) {
        super(source);
        this.out = out;
        this.replacement = replacement;
    }

    /** Starts to measure the next row, which fails if it takes more than {@code maxBytes}. */
    public void beginRow(long maxBytes) {
        allowed = maxBytes;
        heapBytes = 0;
        highestNumber = 0;
        hasText = false;
    }

    /** The heap that the texts and byte arrays of this row take. */
    public long heapBytes() {
        return heapBytes;
    }

    /** The highest number in this row. */
    public long highestNumber() {
        return highestNumber;
    }

    /** The first text of this row, which is its key. */
    public String firstText() {
        return firstText;
    }

    /** The highest counter that was read in any row. */
    public long highestCounter() {
        return highestCounter;
    }

    @Override
    public int tag() throws IOException {
        int tag = super.tag();
        if (copies) {
            out.tag(tag);
        }
        return tag;
    }

    @Override
    public long number() throws IOException {
        long number = super.number();
        highestNumber = Math.max(highestNumber, number);
        return number;
    }

    @Override
    public long counter() throws IOException {
        copies = false;
        long counter = super.number();
        copies = true;
        highestCounter = Math.max(highestCounter, counter);
        out.number(replacement);
        return counter;
    }

    @Override
    byte[] bytes(int length) throws IOException {
        heapBytes += ARRAY_OVERHEAD + length;
        if (heapBytes > allowed) {
            throw malformed("a record of more than " + allowed + " bytes");
        }
        byte[] bytes = super.bytes(length);
        out.encoded(bytes);
        return bytes;
    }

    @Override
    public String text() throws IOException {
        long before = heapBytes;
        String text = super.text();
        boolean latin1 = text.chars().allMatch(letter -> letter <= 0xFF);
        heapBytes = before + STRING_OVERHEAD + ARRAY_OVERHEAD + (latin1 ? 1L : 2L) * text.length();
        firstText = hasText ? firstText : text;
        hasText = true;
        return text;
    }

    /** The checksum is not copied: the copy has another one. */
    @Override
    public void finish() throws IOException {
        copies = false;
        super.finish();
    }
}
