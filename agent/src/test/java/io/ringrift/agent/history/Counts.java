package io.ringrift.agent.history;

import io.ringrift.agent.history.StateClient.Outcome;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** How often what was done, and how it went. Thread-safe. */
final class Counts {
    private static final int SURPRISES = 20;
    private static final Set<String> WRITES = Set.of("put", "add", "start", "complete", "release");

    private final Map<String, Map<String, Integer>> operations = new TreeMap<>();
    private final Map<String, Integer> faults = new TreeMap<>();
    private final Set<String> surprises = new TreeSet<>();
    private final Map<String, Long> noted = new TreeMap<>();
    private int writes;

    synchronized void count(String kind, Outcome outcome) {
        String how = switch (outcome) {
            case Outcome.Answered _ -> "ok";
            case Outcome.NotDone _ -> "failed";
            case Outcome.Unknown _ -> "unknown";
        };
        operations.computeIfAbsent(kind, key -> new TreeMap<>()).merge(how, 1, Integer::sum);
        if (WRITES.contains(kind) && outcome instanceof Outcome.Answered answer && answer.status() < 300) {
            writes++;
        }
    }

    /** Counts requests that were acknowledged, or other events that show what a history has covered. */
    synchronized void note(String kind, long times) {
        noted.merge(kind, times, Long::sum);
    }

    /** Those of these kinds that never happened. */
    synchronized List<String> never(List<String> kinds) {
        return kinds.stream().filter(kind -> noted.getOrDefault(kind, 0L) == 0).toList();
    }

    synchronized void fault(String kind) {
        faults.merge(kind, 1, Integer::sum);
    }

    /** An answer that no model knows. */
    synchronized void surprise(String what) {
        if (surprises.size() < SURPRISES) {
            surprises.add(what);
        }
    }

    synchronized Set<String> surprises() {
        return Set.copyOf(surprises);
    }

    /** Writes that changed the state and were acknowledged. Refused ones do not count. */
    synchronized int writes() {
        return writes;
    }

    synchronized int faults() {
        return faults.values().stream().mapToInt(Integer::intValue).sum();
    }

    @Override
    public synchronized String toString() {
        StringBuilder text = new StringBuilder("| operation | ok | failed | unknown |\n|---|---|---|---|\n");
        operations.forEach((kind, how) -> text.append("| %s | %d | %d | %d |%n"
                .formatted(
                        kind,
                        how.getOrDefault("ok", 0),
                        how.getOrDefault("failed", 0),
                        how.getOrDefault("unknown", 0))));
        if (!noted.isEmpty()) {
            text.append("acknowledged or seen in the queue: ").append(noted).append('\n');
        }
        text.append("faults: ").append(faults);
        return text.toString();
    }
}
