package io.ringrift.agent.history;

import io.ringrift.agent.history.AttemptModel.Input;
import io.ringrift.agent.history.AttemptModel.Output;
import io.ringrift.agent.history.SweepCheck.Tally;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What the queue's clients were told in one chapter, about a work type and a sweep of its own. Thread-safe. */
final class QueueChapter {
    static final Duration LEASE = Duration.ofSeconds(1);

    final String type;
    final String sweep;

    /** One for each filter of the feed, and named by it. Each is read by one client at a time. */
    final List<FeedCheck.Reader> feeds;

    private final AtomicInteger numbers = new AtomicInteger();
    private final List<Operation<Input, Output>> operations = new ArrayList<>();
    private final SweepCheck records = new SweepCheck();
    private final Map<String, String> cursors = new HashMap<>();

    QueueChapter(int number) {
        type = "q" + number;
        sweep = type + "s";
        feeds = List.of(
                feed("type=" + type, type),
                feed("prefix=" + sweep + "-", sweep + "-"),
                feed("sweep=" + sweep, sweep + "-"));
    }

    int nextNumber() {
        return numbers.incrementAndGet();
    }

    synchronized void add(Operation<Input, Output> operation) {
        operations.add(operation);
    }

    synchronized void add(FeedCheck.Reader feed, FeedCheck.Page page, String cursor) {
        feed.pages().add(page);
        cursors.put(feed.name(), cursor);
    }

    synchronized void add(Tally record, long call, long end) {
        records.read(record, call, end);
    }

    /** The query that continues this feed. */
    synchronized String query(FeedCheck.Reader feed) {
        String filter = feed.name();
        return cursors.containsKey(filter) ? filter + "&cursor=" + cursors.get(filter) : filter;
    }

    /** The ids of the items that may have been added. */
    synchronized Set<String> ids() {
        return ids(operation -> true);
    }

    synchronized boolean hasUnansweredSweepSubmission() {
        return operations.stream()
                .anyMatch(operation -> operation.input() instanceof Input.Submit submit
                        && submit.id().startsWith(sweep + "-")
                        && operation.output().isEmpty());
    }

    /** Compares the sweep's record with all items of the type, which were listed while the record did not change. */
    synchronized void compare(Tally record, Map<String, Output> listed) {
        Predicate<String> inSweep = id -> id.startsWith(sweep + "-");
        Set<String> known = ids(operation -> operation
                .output()
                .filter(told -> !(told instanceof Output.Absent))
                .isPresent());
        List<String> absent = ids().stream()
                .filter(inSweep.and(id -> !listed.containsKey(id)))
                .toList();
        long gone = absent.stream().filter(known::contains).count();
        records.compare(
                record,
                listed.keySet().stream().filter(inSweep).map(listed::get).toList(),
                gone,
                absent.size() - gone);
    }

    synchronized int size() {
        return operations.size();
    }

    synchronized List<String> violations() {
        List<String> found = new ArrayList<>(records.violations());
        Linearizability.check(new AttemptModel(LEASE), operations)
                .ifPresent(wrong -> found.add(wrong.partition() + ": " + wrong.story()));
        found.addAll(new FeedCheck(operations).violations(feeds));
        return found;
    }

    private static FeedCheck.Reader feed(String filter, String prefix) {
        return new FeedCheck.Reader(filter, prefix, new ArrayList<>());
    }

    private Set<String> ids(Predicate<Operation<Input, Output>> wanted) {
        return operations.stream()
                .filter(wanted)
                .map(operation -> operation.input().id())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
