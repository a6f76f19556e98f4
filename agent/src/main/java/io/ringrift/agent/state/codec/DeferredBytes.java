package io.ringrift.agent.state.codec;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;

/**
 * What an {@link Encoder} was given, to be written later, piece by piece, while the originals go on to change. It copies lists and not what is in them:
 * elements are values, which are replaced and never changed.
 */
public final class DeferredBytes {
    private final Queue<Iterator<Encoder.Part>> parts = new ArrayDeque<>();

    /** @param all writes everything; what it writes outside of {@link Encoder#many} is encoded at once */
    public static DeferredBytes of(Encoder.Part all) {
        DeferredBytes deferredBytes = new DeferredBytes();
        deferredBytes.add(Encoder.bytes(deferredBytes, all));
        return deferredBytes;
    }

    void add(byte[] encoded) {
        parts.add(List.<Encoder.Part>of(out -> out.encoded(encoded)).iterator());
    }

    <T> void add(Collection<T> elements, Encoder.Each<T> each) {
        Iterator<T> copy = List.copyOf(elements).iterator();
        parts.add(new Iterator<>() {
            @Override
            public boolean hasNext() {
                return copy.hasNext();
            }

            @Override
            public Encoder.Part next() {
                T element = copy.next();
                return out -> each.write(out, element);
            }
        });
    }

    /** Writes the next piece. Returns false where nothing was left. */
    public boolean writeNext(Encoder out) throws IOException {
        while (!parts.isEmpty() && !parts.peek().hasNext()) {
            parts.remove();
        }
        if (parts.isEmpty()) {
            return false;
        }
        parts.peek().next().write(out);
        return true;
    }
}
