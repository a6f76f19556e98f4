package io.ringrift.agent.output;

import io.ringrift.agent.state.model.WorkSummary;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Chooses the output that is removed. Output of items that are gone always goes. If space is short, successes go next,
 * the oldest first. Running jobs may take half of the space from failures, and beyond that the largest of them goes.
 * Failures go last, the oldest first.
 */
public final class Eviction {
    private Eviction() {}

    /** What became of an attempt. */
    public enum Fate {
        GONE,
        /** Its item was completed or cancelled. */
        SUCCEEDED,
        RUNNING,
        FAILED;

        /**
         * @param item what has the attempt's id in this voter's state
         * @param stateMillis the time of that state, which may lag behind the leader's
         */
        public static Fate of(AttemptKey key, Optional<WorkSummary> item, long stateMillis) {
            if (item.isEmpty() || !ItemKey.of(item.get()).equals(key.item())) {
                return stateMillis > key.item().createdMillis() ? GONE : RUNNING;
            }
            WorkSummary present = item.get();
            return switch (present.status()) {
                case COMPLETED, CANCELLED -> SUCCEEDED;
                case CLAIMED, RUNNING -> key.attempt() < present.attempt() ? FAILED : RUNNING;
                case PENDING, FAILED -> key.attempt() <= present.attempt() ? FAILED : RUNNING;
            };
        }
    }

    /** One attempt's file. */
    public record Candidate(AttemptKey key, Fate fate, long bytes, long writtenMillis) {}

    /** Returns what has to go, so that the rest takes at most {@code room} bytes. */
    public static List<Candidate> choose(Collection<Candidate> all, long room) {
        Comparator<Candidate> oldestFirst = Comparator.comparingLong(Candidate::writtenMillis);
        List<Candidate> chosen = new ArrayList<>(with(Fate.GONE, all, oldestFirst));
        Deque<Candidate> succeeded = with(Fate.SUCCEEDED, all, oldestFirst);
        Deque<Candidate> failed = with(Fate.FAILED, all, oldestFirst);
        Deque<Candidate> running = with(
                Fate.RUNNING, all, Comparator.comparingLong(Candidate::bytes).reversed());
        long runningBytes = bytes(running);
        for (long used = bytes(all) - bytes(chosen); used > Math.max(0, room); ) {
            Candidate next;
            if (!succeeded.isEmpty()) {
                next = succeeded.remove();
            } else if (failed.isEmpty() || runningBytes > Math.max(0, room) / 2) {
                next = running.remove();
                runningBytes -= next.bytes();
            } else {
                next = failed.remove();
            }
            chosen.add(next);
            used -= next.bytes();
        }
        return chosen;
    }

    private static Deque<Candidate> with(Fate fate, Collection<Candidate> all, Comparator<Candidate> order) {
        return all.stream()
                .filter(candidate -> candidate.fate() == fate)
                .sorted(order)
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    private static long bytes(Collection<Candidate> candidates) {
        return candidates.stream().mapToLong(Candidate::bytes).sum();
    }
}
