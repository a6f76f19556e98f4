package io.ringrift.agent.state.work;

import io.ringrift.agent.state.finished.FinishedItem;
import io.ringrift.agent.state.finished.Prepared;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.QueueAnswers;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.QueueCommands.Filter;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.model.TypeCounts;
import io.ringrift.agent.state.model.TypeRule;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.model.WorkSummary;
import io.ringrift.agent.state.sweep.SweepSearch;
import io.ringrift.agent.state.timeline.EndCursor;
import io.ringrift.agent.state.timeline.ErrorText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Lists, counts and follows the work items that match a filter. It changes nothing, and never reads the disk. */
public final class WorkSearch {
    /** Bounds the time for one page of the feed if few items match. */
    private static final int MAX_EXAMINED = 50_000;

    private static final byte[] EMPTY = "{}".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NOTHING = "null".getBytes(StandardCharsets.US_ASCII);
    private static final Comparator<WorkSummary> BY_SEQUENCE = Comparator.comparingLong(WorkSummary::sequence);

    /** What an item takes without its documents, about. */
    private static final long BRIEF_BYTES = 1_000;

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
        private final List<WorkSummary> items = new ArrayList<>();
        private final int limit;
        private final boolean brief;
        private long bytes;

        Page(int limit, boolean brief) {
            this.limit = limit;
            this.brief = brief;
        }

        /** Returns false if the page is full. */
        boolean add(WorkSummary item) {
            return add(item, brief ? Math.min(item.size(), BRIEF_BYTES) : item.size());
        }

        boolean add(WorkSummary item, long more) {
            if (items.size() >= limit || (bytes + more > WorkQueue.PAGE_BYTES && !items.isEmpty())) {
                return false;
            }
            bytes += more;
            return items.add(item);
        }

        Prepared<Answer> answer(Function<List<WorkItem>, Answer> of) {
            return Prepared.items(items, bytes, !brief, item -> brief ? brief(item) : item)
                    .map(of);
        }
    }

    /** Chooses the items that a read shows. Empty for a read that shows none. */
    public Optional<Prepared<Answer>> prepare(Command.Read read) {
        return Optional.ofNullable(
                switch (read) {
                    case Command.GetWork(var id) -> one(table.presentSummary(id));
                    case Command.ListWork list -> list(list);
                    case QueueCommands.Search search -> search(search);
                    case QueueCommands.ReadEnded feed -> ended(feed).answer();
                    case QueueCommands.ReadAsWorker by -> readAsWorker(by);
                    default -> null;
                });
    }

    private static Prepared<Answer> one(WorkSummary item) {
        return Prepared.item(item, true).map(Answer.Work::new);
    }

    private Prepared<Answer> list(Command.ListWork by) {
        Filter filter = new Filter("", by.type(), by.status(), by.node());
        Page page = new Page(by.limit(), false);
        for (WorkSummary item : table.range("", by.after(), mayMatchFinished(filter))) {
            if (filter.matches(item) && !page.add(item, item.documentBytes())) {
                return page.answer(items -> new Answer.WorkPage(items, true));
            }
        }
        return page.answer(items -> new Answer.WorkPage(items, false));
    }

    private Prepared<Answer> search(QueueCommands.Search by) {
        Page page = new Page(Math.max(1, by.limit()), by.brief());
        for (WorkSummary item : by.newestFirst()
                ? newest(by)
                : table.range(by.filter().prefix(), by.after(), mayMatchFinished(by.filter()))) {
            if (by.filter().matches(item) && !page.add(item)) {
                WorkSummary last = page.items.getLast();
                String next = by.newestFirst() ? Long.toString(last.sequence()) : last.id();
                return page.answer(items -> new QueueAnswers.Found(items, Optional.of(next)));
            }
        }
        return page.answer(items -> new QueueAnswers.Found(items, Optional.empty()));
    }

    /** Most items are completed, so a search for another status need not examine them. */
    private boolean mayMatchFinished(Filter filter) {
        return filter.status().map(table.finished::hasAny).orElse(true);
    }

    /** Returns one item more than fits on the page. A scan is fast enough, and an index would cost memory. */
    private Collection<WorkSummary> newest(QueueCommands.Search by) {
        long before = by.after()
                .filter(text -> text.matches("[0-9]{1,18}"))
                .map(Long::parseLong)
                .orElse(Long.MAX_VALUE);
        PriorityQueue<WorkSummary> newest = new PriorityQueue<>(BY_SEQUENCE);
        candidates(by.filter()).forEach(item -> {
            boolean full = newest.size() > by.limit();
            if ((!full || item.sequence() > newest.element().sequence())
                    && item.sequence() < before
                    && by.filter().matches(item)) {
                newest.add(item);
                if (full) {
                    newest.remove();
                }
            }
        });
        return newest.stream().sorted(BY_SEQUENCE.reversed()).toList();
    }

    /** A prefix narrows the search. Without one, newer items tend to come first, so most of the others fail one test. */
    private Stream<WorkSummary> candidates(Filter filter) {
        boolean withArchive = mayMatchFinished(filter);
        if (!filter.prefix().isEmpty()) {
            return StreamSupport.stream(
                    table.range(filter.prefix(), Optional.empty(), withArchive).spliterator(), false);
        }
        Stream<FinishedItem> finished = withArchive ? table.finished.newestFirst() : Stream.empty();
        return Stream.concat(table.items().descendingMap().values().stream(), finished);
    }

    /** The refusal is the same whether or not the item exists. */
    private Prepared<Answer> readAsWorker(QueueCommands.ReadAsWorker by) {
        Predicate<WorkSummary> isOwn = item ->
                item.claimant().filter(node -> node.startsWith(by.nodePrefix())).isPresent();
        return table.summary(by.id())
                .filter(item -> isOwn.test(item)
                        || table.index.held().stream()
                                .filter(isOwn)
                                .anyMatch(
                                        held -> held.lease().history().inputs().contains(by.id())))
                .map(WorkSearch::one)
                .orElseThrow(() -> new Refused(Answer.Code.NOT_FOUND, "This worker has no such work item."));
    }

    Answer count(Filter filter, long now) {
        boolean inScope = filter.scope().types().isEmpty()
                || filter.type().filter(filter.scope().types()::contains).isPresent();
        if (filter.prefix().isEmpty() && filter.type().isPresent() && inScope) {
            TypeCounts counts = types.counts(filter.type().get(), now);
            return new Answer.Types(List.of(counts), 0, counts.byStatus());
        }
        Map<String, Tally> byType = new HashMap<>();
        Tally total = new Tally();
        for (WorkSummary item : table.range(filter.prefix(), Optional.empty(), mayMatchFinished(filter))) {
            if (filter.matches(item)) {
                boolean claimable = item instanceof WorkItem pending
                        && pending.isClaimable()
                        && !table.results().withholds(pending);
                byType.computeIfAbsent(item.type(), type -> new Tally()).add(item, claimable, now);
                total.add(item, claimable, now);
            }
        }
        List<TypeCounts> shown = byType.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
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
        void add(WorkSummary item, boolean isClaimable, long now) {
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

    /** A page of the feed, whose items are not read yet. */
    public static final class Ends {
        private final Page page;
        private final QueueAnswers.Ended withoutItems;

        private Ends(Page page, EndCursor cursor, boolean more, boolean missed) {
            this.page = page;
            this.withoutItems = new QueueAnswers.Ended(List.of(), cursor, more, missed);
        }

        /** Whether a long poll continues. */
        public boolean isEmpty() {
            return page.items.isEmpty() && withoutItems.isEmpty();
        }

        public EndCursor cursor() {
            return withoutItems.cursor();
        }

        private Prepared<Answer> answer() {
            return page.answer(
                    items -> new QueueAnswers.Ended(items, cursor(), withoutItems.more(), withoutItems.missed()));
        }
    }

    public Ends ended(QueueCommands.ReadEnded by) {
        EndedWork ended = table.ended;
        EndCursor present = new EndCursor(ended.counter(), ended.counter());
        Page page = new Page(Math.max(1, by.limit()), by.brief());
        if (by.after().equals(EndCursor.NOW)) {
            return new Ends(page, present, false, false);
        }
        boolean outdated = ended.isOutdated(by.after());
        boolean missed = outdated
                || by.filter()
                        .sweep()
                        .map(name -> sweeps.wasMissed(name, by.after()))
                        .orElseGet(() -> ended.forgotten.wasMissed(by.filter(), by.after()));
        long position = outdated ? 0 : by.after().position();
        int examined = 0;
        for (Iterator<? extends WorkSummary> rest = table.results().endedAfter(position); rest.hasNext(); ) {
            WorkSummary item = rest.next();
            if (++examined > MAX_EXAMINED || (by.filter().matches(item) && !page.add(item))) {
                return new Ends(page, new EndCursor(position, ended.counter()), true, missed);
            }
            position = item.endNumber();
        }
        return new Ends(page, present, false, missed);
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
