package io.ringrift.agent.output;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/** Remembers how each attempt's output has ended so far, to recognize a token that arrives in small parts. */
public final class PartEndings {
    private static final int MAX_ATTEMPTS = 1_024;

    /** More than a piece of a token needs, so that a small part that is sent again still finds what came before. */
    private static final int KEPT_BYTES = 64;

    private final SequencedMap<Attempt, Span> endings = new LinkedHashMap<>();

    /** An attempt, as a request names it. */
    public record Attempt(String id, int number, String node) {}

    /** Returns the part with the bytes that are known to precede it, and remembers its end. */
    public byte[] extend(Attempt attempt, Span part) {
        Span known = endings.get(attempt);
        int before = known == null || known.offset() > part.offset() || known.end() < part.offset()
                ? 0
                : (int) (part.offset() - known.offset());
        byte[] joined = Arrays.copyOf(before == 0 ? part.bytes() : known.bytes(), before + part.bytes().length);
        System.arraycopy(part.bytes(), 0, joined, before, part.bytes().length);
        byte[] ending = Arrays.copyOfRange(joined, Math.max(0, joined.length - KEPT_BYTES), joined.length);
        endings.putLast(attempt, new Span(part.end() - ending.length, ending));
        if (endings.size() > MAX_ATTEMPTS) {
            endings.pollFirstEntry();
        }
        return joined;
    }
}
