package io.ringrift.agent.state.finished;

import io.ringrift.agent.state.model.ResultGroup;
import io.ringrift.agent.state.model.WorkItem.Status;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Finds and orders the finished items without reading the disk. */
public final class FinishedIndex {
    private static final Comparator<FinishedItem> BY_END =
            (one, other) -> Long.compare(one.endNumber(), other.endNumber());

    /** What may be forgotten early, oldest first. */
    public final ItemGroups<TypeAndStatus> forgettable = new ItemGroups<>(any -> BY_END);

    /** What may not: held items and inputs. */
    public final ItemGroups<ResultGroup> pinned = new ItemGroups<>(group -> group::compare);

    private final SortedChunks<FinishedItem> byId =
            new SortedChunks<>((one, other) -> one.id().compareTo(other.id()));
    private final SortedChunks<FinishedItem> byEnd = new SortedChunks<>(BY_END);
    private final SortedChunks<FinishedItem> forgettableFailures = new SortedChunks<>(BY_END);
    private final SortedChunks<FinishedItem> forgettableOthers = new SortedChunks<>(BY_END);
    private final SortedChunks<FinishedItem> byEndOfHold =
            new SortedChunks<>(Comparator.comparingLong((FinishedItem item) -> item.changedMillis() + item.holdMillis())
                    .thenComparing(BY_END));

    private final Map<Status, Integer> countByStatus = new EnumMap<>(Status.class);

    public record TypeAndStatus(String type, Status status) {}

    /** @param isInput whether its result is kept for dependants */
    public void add(FinishedItem item, boolean isInput) {
        update(item, isInput, SortedChunks::add);
        countByStatus.merge(item.status(), 1, Integer::sum);
        ResultGroup.of(item, isInput)
                .ifPresentOrElse(group -> pinned.add(group, item), () -> forgettable.add(keyOf(item), item));
    }

    /** @param isInput as when it was added */
    public void remove(FinishedItem item, boolean isInput) {
        update(item, isInput, SortedChunks::remove);
        countByStatus.merge(item.status(), -1, Integer::sum);
        ResultGroup.of(item, isInput)
                .ifPresentOrElse(group -> pinned.remove(group, item), () -> forgettable.remove(keyOf(item), item));
    }

    private void update(
            FinishedItem item, boolean isInput, BiConsumer<SortedChunks<FinishedItem>, FinishedItem> change) {
        change.accept(byId, item);
        change.accept(byEnd, item);
        if (item.holdMillis() > 0) {
            change.accept(byEndOfHold, item);
        } else if (!isInput) {
            change.accept(forgettable(item.status() == Status.FAILED), item);
        }
    }

    private static TypeAndStatus keyOf(FinishedItem item) {
        return new TypeAndStatus(item.type(), item.status());
    }

    private SortedChunks<FinishedItem> forgettable(boolean failed) {
        return failed ? forgettableFailures : forgettableOthers;
    }

    public Optional<FinishedItem> find(String id) {
        return byId.firstFrom(item -> item.id().compareTo(id) < 0)
                .filter(item -> item.id().equals(id));
    }

    public Optional<FinishedItem> withEndNumber(long number) {
        return byEnd.firstFrom(item -> item.endNumber() < number).filter(item -> item.endNumber() == number);
    }

    /** In the order of their ids. */
    public Iterator<FinishedItem> from(String id, boolean inclusive) {
        return byId.from(item -> item.id().compareTo(id) < (inclusive ? 0 : 1));
    }

    public boolean hasAny(Status status) {
        return countByStatus.getOrDefault(status, 0) > 0;
    }

    /** In the order in which they ended. */
    public Iterator<FinishedItem> endedAfter(long number) {
        return byEnd.from(item -> item.endNumber() <= number);
    }

    public Stream<FinishedItem> newestFirst() {
        return byEnd.descending();
    }

    /** A copy, in the order in which they ended. */
    public List<FinishedItem> all() {
        return byEnd.copy();
    }

    /** A copy. */
    public List<FinishedItem> held() {
        return byEndOfHold.copy();
    }

    public Optional<FinishedItem> nextHoldToEnd() {
        return byEndOfHold.first();
    }

    public Optional<FinishedItem> oldestForgettable(boolean failed) {
        return forgettable(failed).first();
    }

    public int size() {
        return byId.size();
    }

    public Usage usage() {
        return forgettable.usage().plus(pinned.usage());
    }
}
