package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.QueueAnswers;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.QueueCommands.Filter;
import io.ringrift.agent.state.model.TypeCounts;
import io.ringrift.agent.state.model.TypeRule;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.sweep.SweepSearch;
import io.ringrift.agent.state.timeline.EndCursor;
import io.ringrift.agent.state.timeline.ErrorText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Lists, counts and follows the work items that match a filter. It changes nothing. */
final class WorkSearch {
    /** Bounds the time for one page of the feed if few items match. */
    private static final int MAX_EXAMINED = 50_000;

    private static final byte[] EMPTY = "{}".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NOTHING = "null".getBytes(StandardCharsets.US_ASCII);
    private static final Comparator<WorkItem> BY_SEQUENCE = Comparator.comparingLong(WorkItem::sequence);

    private final WorkTable table;
    private final WorkTypes types;
    private final SweepSearch sweeps;

    WorkSearch(WorkTable table, WorkTypes types, SweepSearch sweeps) {
        this.sweeps = sweeps;
        this.table = table;
        this.types = types;
    }

    /** Collects items up to a number and a size. */
    private static final class Page {
        private final List<WorkItem> items = new ArrayList<>();
        private final int limit;
        private final boolean brief;
        private long bytes;

        Page(int limit, boolean brief) {
            this.limit = Math.max(1, limit);
            this.brief = brief;
        }

        /** Returns false if the page is full. */
        boolean add(WorkItem item) {
            WorkItem shown = brief ? brief(item) : item;
            bytes += shown.size();
            return items.size() < limit && (bytes <= WorkQueue.PAGE_BYTES || items.isEmpty()) && items.add(shown);
        }
    }

    /** The items whose ids have this prefix and come after the given one. */
    static NavigableMap<String, WorkItem> range(WorkTable table, String prefix, Optional<String> after) {
        NavigableMap<String, WorkItem> all = after.filter(id -> id.compareTo(prefix) >= 0)
                .map(id -> table.items().tailMap(id, false))
                .orElseGet(() -> table.items().tailMap(prefix, true));
        int last = prefix.length() - 1;
        while (last >= 0 && prefix.charAt(last) == Character.MAX_VALUE) {
            last--;
        }
        if (last < 0) {
            return all;
        }
        String end = prefix.substring(0, last) + (char) (prefix.charAt(last) + 1);
        return after.orElse(prefix).compareTo(end) >= 0 ? Collections.emptyNavigableMap() : all.headMap(end, false);
    }

    Answer search(QueueCommands.Search by) {
        Page page = new Page(by.limit(), by.brief());
        for (WorkItem item : by.newestFirst()
                ? newest(by)
                : range(table, by.filter().prefix(), by.after()).values()) {
            if (by.filter().matches(item) && !page.add(item)) {
                WorkItem last = page.items.getLast();
                return new QueueAnswers.Found(
                        page.items, Optional.of(by.newestFirst() ? Long.toString(last.sequence()) : last.id()));
            }
        }
        return new QueueAnswers.Found(page.items, Optional.empty());
    }

    /** Returns one item more than fits on the page. A scan is fast enough, and an index would cost memory. */
    private Collection<WorkItem> newest(QueueCommands.Search by) {
        long before = by.after()
                .filter(text -> text.matches("[0-9]{1,18}"))
                .map(Long::parseLong)
                .orElse(Long.MAX_VALUE);
        PriorityQueue<WorkItem> newest = new PriorityQueue<>(BY_SEQUENCE);
        // Later items tend to have higher ids, so most items fail the first test.
        for (WorkItem item : range(table, by.filter().prefix(), Optional.empty())
                .descendingMap()
                .values()) {
            boolean full = newest.size() > by.limit();
            if ((!full || item.sequence() > newest.element().sequence())
                    && item.sequence() < before
                    && by.filter().matches(item)) {
                newest.add(item);
                if (full) {
                    newest.remove();
                }
            }
        }
        return newest.stream().sorted(BY_SEQUENCE.reversed()).toList();
    }

    /** The refusal is the same whether or not the item exists. */
    Answer readAsWorker(QueueCommands.ReadAsWorker by) {
        Predicate<WorkItem> isOwn = item ->
                item.claimant().filter(node -> node.startsWith(by.nodePrefix())).isPresent();
        return table.find(by.id())
                .filter(item -> isOwn.test(item)
                        || table.index.held().stream()
                                .filter(isOwn)
                                .anyMatch(
                                        held -> held.lease().history().inputs().contains(by.id())))
                .<Answer>map(Answer.Work::new)
                .orElseGet(() -> Answer.Refusal.of(Answer.Code.NOT_FOUND, "This worker has no such work item."));
    }

    Answer count(Filter filter, long now) {
        boolean inScope = filter.scope().types().isEmpty()
                || filter.type().filter(filter.scope().types()::contains).isPresent();
        if (filter.prefix().isEmpty() && filter.type().isPresent() && inScope) {
            TypeCounts counts = types.counts(filter.type().get(), now);
            return new Answer.Types(List.of(counts), 0, counts.byStatus());
        }
        Map<String, Tally> byType = new TreeMap<>();
        Tally total = new Tally();
        for (WorkItem item : range(table, filter.prefix(), Optional.empty()).values()) {
            if (filter.matches(item)) {
                boolean claimable = TypeIndex.isClaimable(item) && !table.ended.uncollected.withholds(item);
                byType.computeIfAbsent(item.type(), type -> new Tally()).add(item, claimable, now);
                total.add(item, claimable, now);
            }
        }
        List<TypeCounts> shown = byType.entrySet().stream()
                .limit(WorkTypes.MAX_TYPES)
                .map(type -> type.getValue().counts(types.rule(type.getKey())))
                .toList();
        return new Answer.Types(shown, byType.size() - shown.size(), total.byStatus());
    }

    private static final class Tally {
        private final long[] byStatus = new long[Status.values().length];
        private long claimable;
        private long oldestMillis;

        @SuppressWarnings("EnumOrdinal")
        void add(WorkItem item, boolean isClaimable, long now) {
            byStatus[item.status().ordinal()]++;
            if (isClaimable) {
                claimable++;
                oldestMillis = Math.max(oldestMillis, now - item.changedMillis());
            }
        }

        List<Long> byStatus() {
            return Arrays.stream(byStatus).boxed().toList();
        }

        TypeCounts counts(TypeRule rule) {
            return new TypeCounts(rule, byStatus(), claimable, oldestMillis);
        }
    }

    QueueAnswers.Ended ended(QueueCommands.ReadEnded by) {
        EndedWork ended = table.ended;
        EndCursor present = new EndCursor(ended.counter(), ended.counter());
        if (by.after().equals(EndCursor.NOW)) {
            return new QueueAnswers.Ended(List.of(), present, false, false);
        }
        boolean outdated = ended.isOutdated(by.after());
        boolean missed = outdated
                || by.filter()
                        .sweep()
                        .map(name -> sweeps.wasMissed(name, by.after()))
                        .orElseGet(() -> ended.forgotten.wasMissed(by.filter(), by.after()));
        long position = outdated ? 0 : by.after().position();
        Page page = new Page(by.limit(), by.brief());
        int examined = 0;
        for (WorkItem item : ended.after(position)) {
            if (++examined > MAX_EXAMINED || (by.filter().matches(item) && !page.add(item))) {
                return new QueueAnswers.Ended(page.items, new EndCursor(position, ended.counter()), true, missed);
            }
            position = item.timeline().endNumber();
        }
        return new QueueAnswers.Ended(page.items, present, false, missed);
    }

    /** Leaves out the documents. The latest attempt stays, because it explains a postponement. */
    private static WorkItem brief(WorkItem item) {
        boolean hasResult = item.status() == Status.COMPLETED || item.lease().delivered();
        String error = hasResult ? "" : ErrorText.of(item.outcome());
        return item.with(EMPTY, error.isEmpty() ? NOTHING : WorkErrors.quoted(error))
                .with(item.lease().withProgress(NOTHING))
                .with(item.timeline()
                        .withAttempts(item.timeline().last().stream().toList()));
    }
}
