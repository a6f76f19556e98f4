package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.TypeCounts;
import io.ringrift.agent.state.model.TypeRule;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkSummary;
import java.util.EnumMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Counts and orders the work of one type. */
final class TypeIndex {
    private final NavigableSet<WorkItem> claimable = new TreeSet<>(WorkIndex.BY_URGENCY);
    private final NavigableSet<WorkItem> claimableByAge = new TreeSet<>(WorkIndex.BY_CHANGE);
    private final Map<WorkItem.Status, Long> counts = new EnumMap<>(WorkItem.Status.class);
    private long size;

    void add(WorkSummary summary, boolean inLane) {
        size++;
        counts.merge(summary.status(), 1L, Long::sum);
        if (summary instanceof WorkItem item && isClaimable(item)) {
            if (!inLane) {
                claimable.add(item);
            }
            claimableByAge.add(item);
        }
    }

    void remove(WorkSummary summary) {
        size--;
        counts.merge(summary.status(), -1L, Long::sum);
        if (summary instanceof WorkItem item && isClaimable(item)) {
            claimable.remove(item);
            claimableByAge.remove(item);
        }
    }

    static boolean isClaimable(WorkSummary summary) {
        return summary instanceof WorkItem item && item.isClaimable();
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** The item of this type that is claimed next, apart from those in {@link ClaimLanes}. */
    Optional<WorkItem> best() {
        return claimable.isEmpty() ? Optional.empty() : Optional.of(claimable.first());
    }

    /** Like {@link #best}, but the newest item of that priority. */
    Optional<WorkItem> newestOfBest() {
        return best().map(first -> claimable.floor(first.withSequence(Long.MAX_VALUE)));
    }

    long claimable() {
        return claimableByAge.size();
    }

    long held() {
        return count(WorkItem.Status.CLAIMED) + count(WorkItem.Status.RUNNING);
    }

    long unfinished() {
        return count(WorkItem.Status.PENDING) + held();
    }

    /** @param withheld how many claimable items wait for their submitter to collect results */
    TypeCounts counts(TypeRule rule, long withheld, long now) {
        long open = claimable() - withheld;
        long oldest = open == 0 ? 0 : Math.max(0, now - claimableByAge.first().changedMillis());
        return new TypeCounts(
                rule, Stream.of(WorkItem.Status.values()).map(this::count).toList(), open, oldest);
    }

    private long count(WorkItem.Status status) {
        return counts.getOrDefault(status, 0L);
    }
}
