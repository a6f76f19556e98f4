package io.ringrift.client;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Counts what becomes of the items of a sweep whose name was used before. */
final class ReuseTally {
    private enum Fate {
        COMPLETED("completed before, and not run again (old results)"),
        FAILED("failed or cancelled before, and not run again"),
        UNFINISHED("added before, and not finished"),
        AGAIN("forgotten or deleted, and run again"),
        NEW("new"),
        OTHER("in the sweep but not in this request, and left alone");

        private final String text;

        Fate(String text) {
            this.text = text;
        }
    }

    private final Map<Fate, Long> counts = new EnumMap<>(Fate.class);

    /** For configs that cannot be read ahead, if they are the same as before. */
    static ReuseTally expected(SweepStatus earlier) {
        long completed = earlier.count("completed")
                - earlier.json().path("forgotten").path("completed").asLong();
        ReuseTally tally = new ReuseTally();
        tally.counts.put(Fate.COMPLETED, completed);
        tally.counts.put(Fate.FAILED, earlier.keptResults() - completed);
        tally.counts.put(Fate.UNFINISHED, earlier.unfinished());
        tally.counts.put(Fate.AGAIN, earlier.forgotten() + earlier.count("deleted"));
        return tally;
    }

    void add(WorkItem receipt) {
        if (receipt.json().path("rerun").asBoolean()) {
            counts.merge(Fate.AGAIN, 1L, Long::sum);
        } else if (!receipt.json().path("created").asBoolean()) {
            Fate ended = receipt.status().equals("completed") ? Fate.COMPLETED : Fate.FAILED;
            counts.merge(receipt.isOver() ? ended : Fate.UNFINISHED, 1L, Long::sum);
        }
    }

    /** Adds the items that only the request or only the earlier sweep has, once all receipts are counted. */
    void addRest(long requested, long earlier) {
        long common = counts.values().stream().mapToLong(Long::longValue).sum();
        counts.put(Fate.NEW, requested - common);
        counts.put(Fate.OTHER, earlier - common);
    }

    boolean hasEndedItems() {
        return counts.containsKey(Fate.COMPLETED) || counts.containsKey(Fate.FAILED);
    }

    String text() {
        return counts.entrySet().stream()
                .filter(count -> count.getValue() > 0)
                .map(count -> String.format(Locale.ROOT, "%,d %s", count.getValue(), count.getKey().text))
                .collect(Collectors.joining("; "));
    }
}
