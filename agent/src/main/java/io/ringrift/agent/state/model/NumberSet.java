package io.ringrift.agent.state.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A set of item numbers, as sorted ranges. It stays small by dropping its shortest range, so it may lack numbers that
 * were added, and never has others.
 */
public record NumberSet(List<Range> ranges) {
    public static final NumberSet EMPTY = new NumberSet(List.of());

    /** Both ends belong to it. */
    public record Range(long first, long last) {
        private long length() {
            return last - first + 1;
        }
    }

    public boolean contains(long number) {
        return ranges.stream().anyMatch(range -> range.first() <= number && number <= range.last());
    }

    public long size() {
        return ranges.stream().mapToLong(Range::length).sum();
    }

    public NumberSet plus(long number, int maxRanges) {
        long first = number;
        long last = number;
        List<Range> next = new ArrayList<>();
        for (Range range : ranges) {
            if (range.last() + 1 < number || number + 1 < range.first()) {
                next.add(range);
            } else {
                first = Math.min(first, range.first());
                last = Math.max(last, range.last());
            }
        }
        next.add(new Range(first, last));
        return bounded(next, maxRanges);
    }

    public NumberSet minus(long number, int maxRanges) {
        List<Range> next = new ArrayList<>();
        for (Range range : ranges) {
            if (range.first() < number) {
                next.add(new Range(range.first(), Math.min(range.last(), number - 1)));
            }
            if (range.last() > number) {
                next.add(new Range(Math.max(range.first(), number + 1), range.last()));
            }
        }
        return bounded(next, maxRanges);
    }

    private static NumberSet bounded(List<Range> ranges, int maxRanges) {
        ranges.sort(Comparator.comparingLong(Range::first));
        while (ranges.size() > maxRanges) {
            // Of equally short ones the first goes, so that the range at the end can grow.
            ranges.remove(ranges.stream()
                    .limit(Math.max(1, ranges.size() - 1))
                    .min(Comparator.comparingLong(Range::length))
                    .orElseThrow());
        }
        return new NumberSet(List.copyOf(ranges));
    }
}
