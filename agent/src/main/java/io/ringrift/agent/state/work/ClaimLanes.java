package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.released.UncollectedResults;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Orders the claimable items that a claim may have to skip: repeated ones, which a failing worker leaves to others, and
 * those whose results may have no room. Items that are skipped together share a lane, so a claim
 * looks only at the first item of each lane.
 */
public final class ClaimLanes {
    private static final Comparator<WorkItem> BY_INDEX = Comparator.comparingInt((WorkItem item) -> -item.priority())
            .thenComparingLong(WorkItem::number)
            .thenComparing(UncollectedResults.BY_INDEX);

    /** Counting stops here. The count only decides how many waiting claims are woken at once. */
    private static final int MAX_COUNTED = 64;

    private final Supplier<ResultRules> rules;
    private final Map<Key, NavigableSet<WorkItem>> lanes = new HashMap<>();
    private final Map<String, NavigableSet<WorkItem>> headsByType = new HashMap<>();
    private final NavigableSet<WorkItem> heads = new TreeSet<>(WorkIndex.BY_URGENCY);

    private record Key(String type, ResultRules.Lane lane, int attempts, boolean last) {}

    ClaimLanes(Supplier<ResultRules> rules) {
        this.rules = rules;
    }

    private Key keyOf(WorkItem item) {
        return new Key(item.type(), rules.get().laneOf(item), item.attempts(), item.isOnLastAttempt());
    }

    private static boolean hasDefaultHold(WorkItem item) {
        return item.timeline().holdMillis() > 0 && item.timeline().reading().isByDefault();
    }

    /** Returns whether the item belongs into a lane. */
    boolean add(WorkItem item) {
        return update(item, NavigableSet::add);
    }

    void remove(WorkItem item) {
        update(item, NavigableSet::remove);
    }

    /**
     * Returns the item that this claim gets next. A failing worker gets the oldest and the newest item in turn, so that
     * a corrected submission does not wait for all attempts of a bad one.
     *
     * @param open whether items of a type may be claimed now
     */
    Optional<WorkItem> best(Command.ClaimWork claim, Predicate<String> open, WorkIndex index) {
        Optional<WorkItem> ordinary = index.best(claim.types(), open);
        if (heads.isEmpty() && claim.spared().isEmpty()) {
            return ordinary;
        }
        List<WorkItem> candidates = new ArrayList<>();
        ordinary.ifPresent(candidates::add);
        // Each claim lowers the count by one, so the turns need no state of their own.
        boolean newestFirst = claim.spared().stream()
                                .mapToLong(type -> index.type(type).claimable())
                                .sum()
                        % 2
                == 1;
        claim.spared().stream().filter(type -> newestFirst && open.test(type)).forEach(type -> {
            index.type(type).newestOfBest().ifPresent(candidates::add);
            headsOf(type).stream()
                    .filter(head -> head.attempts() == 0 && hasDefaultHold(head))
                    .map(head -> lanes.get(keyOf(head)).last())
                    .filter(newest -> !rules.get().withholds(newest))
                    .forEach(candidates::add);
        });
        if (claim.types().isEmpty()) {
            heads.stream()
                    .filter(item -> open.test(item.type()) && !rules.get().withholds(item))
                    .findFirst()
                    .ifPresent(candidates::add);
        }
        for (String type : claim.types()) {
            boolean spared = claim.spared().contains(type);
            headsOf(type).stream()
                    .limit(open.test(type) ? Long.MAX_VALUE : 0)
                    .filter(item ->
                            !(spared && item.isOnLastAttempt()) && !rules.get().withholds(item))
                    .limit(spared ? Long.MAX_VALUE : 1)
                    .forEach(candidates::add);
        }
        return candidates.stream()
                .min(Comparator.comparingInt((WorkItem item) -> -item.priority())
                        .thenComparingInt(item -> claim.spared().contains(item.type()) ? item.attempts() : 0)
                        .thenComparingLong(item -> newestFirst ? -item.sequence() : item.sequence()));
    }

    /** Counts the claimable items of this type that a claim would skip. */
    long withheld(String type, boolean spared) {
        if (!spared && !rules.get().mayWithhold()) {
            return 0;
        }
        long withheld = 0;
        for (WorkItem head : headsOf(type)) {
            NavigableSet<WorkItem> lane = lanes.get(keyOf(head));
            if (spared && head.isOnLastAttempt()) {
                withheld += lane.size();
            } else if (rules.get().isBehind(head)) {
                withheld += lane.size()
                        - lane.stream()
                                .limit(MAX_COUNTED)
                                .takeWhile(item -> !rules.get().withholds(item))
                                .count();
            }
        }
        return withheld;
    }

    Stream<WorkItem> withheldHeads(String type) {
        return headsOf(type).stream().filter(rules.get()::withholds);
    }

    /** The types that may have items which wait for their submitter. */
    Set<String> typesUnderPressure() {
        return rules.get().mayWithhold() ? headsByType.keySet() : Set.of();
    }

    /** The first item of each lane of this type; not to be changed. */
    public NavigableSet<WorkItem> headsOf(String type) {
        return headsByType.getOrDefault(type, Collections.emptyNavigableSet());
    }

    private boolean update(WorkItem item, BiConsumer<NavigableSet<WorkItem>, WorkItem> change) {
        if (!item.isClaimable()) {
            return false;
        }
        Key key = keyOf(item);
        if (key.attempts() == 0 && key.lane().equals(ResultRules.Lane.NONE)) {
            return false;
        }
        NavigableSet<WorkItem> lane = lanes.computeIfAbsent(
                key, same -> new TreeSet<>(key.lane().inOrder() ? BY_INDEX : WorkIndex.BY_URGENCY));
        NavigableSet<WorkItem> ofType =
                headsByType.computeIfAbsent(item.type(), same -> new TreeSet<>(WorkIndex.BY_URGENCY));
        if (!lane.isEmpty()) {
            heads.remove(lane.first());
            ofType.remove(lane.first());
        }
        change.accept(lane, item);
        if (lane.isEmpty()) {
            lanes.remove(key);
        } else {
            heads.add(lane.first());
            ofType.add(lane.first());
        }
        if (ofType.isEmpty()) {
            headsByType.remove(item.type());
        }
        return true;
    }
}
