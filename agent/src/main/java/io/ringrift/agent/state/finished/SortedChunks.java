package io.ringrift.agent.state.finished;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A sorted set that takes about six bytes for each element. A tree would add an object for each, and the collector
 * stops a voter for longer the more objects there are.
 */
final class SortedChunks<T> implements Iterable<T> {
    private static final int MAX_CHUNK = 256;

    private final Comparator<? super T> order;

    /** None is empty. */
    private final List<List<T>> chunks = new ArrayList<>(1);

    private int size;

    SortedChunks(Comparator<? super T> order) {
        this.order = order;
    }

    /** The element must not be there yet. */
    void add(T element) {
        size++;
        boolean isLast = chunks.isEmpty() || order.compare(chunks.getLast().getLast(), element) < 0;
        if (isLast) {
            if (chunks.isEmpty() || chunks.getLast().size() == MAX_CHUNK) {
                chunks.add(new ArrayList<>(1));
            }
            chunks.getLast().add(element);
            return;
        }
        Predicate<T> isBefore = other -> order.compare(other, element) < 0;
        int at = chunkOf(isBefore);
        List<T> chunk = chunks.get(at);
        chunk.add(countWhile(chunk, isBefore), element);
        if (chunk.size() > MAX_CHUNK) {
            chunks.set(at, new ArrayList<>(chunk.subList(0, MAX_CHUNK / 2)));
            chunks.add(at + 1, new ArrayList<>(chunk.subList(MAX_CHUNK / 2, chunk.size())));
        }
    }

    /** The element must be there. */
    void remove(T element) {
        size--;
        Predicate<T> isBefore = other -> order.compare(other, element) < 0;
        int at = chunkOf(isBefore);
        List<T> chunk = chunks.get(at);
        chunk.remove(countWhile(chunk, isBefore));
        if (chunk.isEmpty()) {
            chunks.remove(at);
        } else if (at > 0 && chunks.get(at - 1).size() + chunk.size() <= MAX_CHUNK / 2) {
            // A chunk keeps its capacity, so a few survivors in each would waste the heap.
            chunks.get(at - 1).addAll(chunks.remove(at));
        }
    }

    int size() {
        return size;
    }

    Optional<T> first() {
        return chunks.isEmpty()
                ? Optional.empty()
                : Optional.of(chunks.getFirst().getFirst());
    }

    /** The first element that is not before some place. */
    Optional<T> firstFrom(Predicate<T> isBefore) {
        Iterator<T> rest = from(isBefore);
        return rest.hasNext() ? Optional.of(rest.next()) : Optional.empty();
    }

    /** The elements that are not before some place. The set must not change meanwhile. */
    Iterator<T> from(Predicate<T> isBefore) {
        int first = chunkOf(isBefore);
        return new Iterator<>() {
            private int chunk = first;
            private int at = first < chunks.size() ? countWhile(chunks.get(first), isBefore) : 0;

            @Override
            public boolean hasNext() {
                return chunk < chunks.size();
            }

            @Override
            public T next() {
                List<T> present = chunks.get(chunk);
                T element = present.get(at++);
                if (at == present.size()) {
                    chunk++;
                    at = 0;
                }
                return element;
            }
        };
    }

    @Override
    public Iterator<T> iterator() {
        return from(any -> false);
    }

    Stream<T> descending() {
        return chunks.reversed().stream().flatMap(chunk -> chunk.reversed().stream());
    }

    List<T> copy() {
        List<T> all = new ArrayList<>(size);
        chunks.forEach(all::addAll);
        return all;
    }

    private int chunkOf(Predicate<T> isBefore) {
        return countWhile(chunks, chunk -> isBefore.test(chunk.getLast()));
    }

    /** A binary search: the test holds for the first elements, and for no others. */
    private static <E> int countWhile(List<E> sorted, Predicate<E> test) {
        int low = 0;
        int high = sorted.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (test.test(sorted.get(middle))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
