package io.ringrift.agent.output;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/**
 * What is known of one attempt's output: a worker's message, a file, or the merged answers of all voters. Merging is
 * idempotent and ignores order, so messages may be repeated, overtake each other, or go to different voters.
 *
 * @param closed the worker has said that nothing follows
 */
public record Transcript(List<Span> spans, boolean closed) {
    public static final Transcript EMPTY = new Transcript(List.of(), false);

    /** The beginning shows how a job was set up. */
    public static final int HEAD_BYTES = 16 << 10;

    /** The end shows why it failed. */
    public static final int TAIL_BYTES = 240 << 10;

    private static final int MAX_SPANS = 256;

    /** Joins the parts into ordered spans, and keeps only the head and the tail. */
    public static Transcript merge(Collection<Transcript> parts) {
        List<Span> ordered = parts.stream()
                .flatMap(part -> part.spans.stream())
                .filter(span -> span.bytes().length > 0)
                .sorted(Comparator.comparingLong(Span::offset))
                .toList();
        return new Transcript(join(trim(join(ordered))), parts.stream().anyMatch(Transcript::closed));
    }

    /** The part from an offset on. */
    public Transcript from(long offset) {
        return new Transcript(
                spans.stream()
                        .map(span -> span.from(offset))
                        .filter(span -> span.bytes().length > 0)
                        .toList(),
                closed);
    }

    /** The offset behind the last byte, or 0. */
    public long end() {
        return spans.stream().mapToLong(Span::end).max().orElse(0);
    }

    public int bytes() {
        return spans.stream().mapToInt(span -> span.bytes().length).sum();
    }

    private static List<Span> join(List<Span> ordered) {
        List<Span> joined = new ArrayList<>();
        for (int first = 0, next = 0; first < ordered.size(); first = next) {
            long start = ordered.get(first).offset();
            long end = start;
            while (next < ordered.size() && ordered.get(next).offset() <= end) {
                end = Math.max(end, ordered.get(next++).end());
            }
            byte[] run = new byte[(int) (end - start)];
            for (Span span : ordered.subList(first, next)) {
                System.arraycopy(span.bytes(), 0, run, (int) (span.offset() - start), span.bytes().length);
            }
            if (run.length > 0) {
                joined.add(new Span(start, run));
            }
        }
        return joined;
    }

    private static List<Span> trim(List<Span> joined) {
        Deque<Span> kept = new ArrayDeque<>();
        int room = TAIL_BYTES;
        for (int i = joined.size() - 1; i >= 0 && room > 0 && kept.size() < MAX_SPANS; i--) {
            Span span = joined.get(i);
            kept.addFirst(span.from(span.end() - room));
            room -= span.bytes().length;
        }
        if (!joined.isEmpty() && joined.getFirst().offset() == 0) {
            kept.addFirst(joined.getFirst().before(HEAD_BYTES));
        }
        return List.copyOf(kept);
    }

    void write(Encoder out) throws IOException {
        out.many(spans, (to, span) -> to.number(span.offset()).bytes(span.bytes()))
                .tag(closed ? 1 : 0);
    }

    static Transcript read(Decoder in) throws IOException {
        return new Transcript(in.many(from -> new Span(from.number(), from.bytes())), in.flag());
    }
}
