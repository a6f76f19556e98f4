package io.ringrift.client;

import io.ringrift.client.SweepSource.Item;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CancellationException;

/**
 * Keeps a bounded window of a sweep in the cluster, and collects its results. The cluster holds each result until it is
 * delivered, so a slow or absent caller loses none. Not safe for use by several threads.
 */
final class SweepWindow {
    private static final Duration IDLE = Duration.ofSeconds(5);
    private static final Duration ROOM = Duration.ofSeconds(1);

    /** For requests that may fail, because they are repeated later or only tidy up. */
    private static final Patience HASTY = Patience.of(IDLE);

    /** @param resumable whether the user knows the name, and can come back for the rest */
    record Plan(String name, int size, boolean ordered, boolean resumable) {}

    private final Api api;
    private final Api patient;
    private final Plan plan;
    private final SweepSource source;
    private final SweepRequests requests;
    private final ProgressLine progress;
    private final SweepLog log;
    private final Submitter submitter;

    private final Map<String, Item> unfinished = new LinkedHashMap<>();
    private final Set<String> submitted = new LinkedHashSet<>();
    /** Submitted items that had ended before, so the feed may never report them. */
    private final Set<String> unread = new LinkedHashSet<>();

    private final Map<String, WorkItem> ended = new HashMap<>();
    /** The ids in the order in which they are to be delivered. */
    private final Deque<String> order = new ArrayDeque<>();

    private final List<String> delivered = new ArrayList<>();
    private Optional<SweepFeed> feed = Optional.empty();
    private Optional<EarlierRun> earlier = Optional.empty();
    private Optional<Item> lastSubmitted = Optional.empty();
    private OptionalLong submittedSize = OptionalLong.empty();
    private long lastNews = System.nanoTime();

    SweepWindow(Api api, Plan plan, SweepSource source, SweepRequests requests, ProgressLine progress, SweepLog log) {
        this.api = api;
        this.patient = api.with(Patience.FOREVER);
        this.plan = plan;
        this.source = source;
        this.requests = requests;
        this.progress = progress;
        this.log = log;
        this.submitter = new Submitter(refused -> log.isFull(refused, submitted.isEmpty() && ended.isEmpty()));
    }

    boolean hasRoom() {
        return unfinished.size() + ended.size() < plan.size() && submitter.fitsOneRequest();
    }

    boolean hasUnfinished() {
        return !unfinished.isEmpty();
    }

    boolean hasResult() {
        return ended.containsKey(order.peek());
    }

    void add(Item item) {
        unfinished.put(item.id(), item);
        submitter.add(item);
        if (plan.ordered()) {
            order.add(item.id());
        }
    }

    WorkItem takeResult() {
        return ended.remove(order.remove());
    }

    void delivered(String id) {
        delivered.add(id);
    }

    /** Begins to follow the feed and looks for an earlier run, once the first item is there. */
    void start() {
        if (feed.isEmpty() && hasUnfinished()) {
            SweepFeed fromNow = new SweepFeed(api, requests);
            if (plan.resumable()) {
                earlier = requests.read(api).map(status -> new EarlierRun(status, requests, log));
                Item first = unfinished.values().iterator().next();
                if (earlier.isPresent() && !earlier.get().reattach(api, source, first)) {
                    earlier = Optional.empty();
                }
            }
            feed = Optional.of(fromNow);
        }
    }

    /** Acknowledges what was delivered, submits what was added, and waits a while for items to end. */
    void step() {
        progress.draw();
        // An outage is waited out only once the agents have shown that they know sweeps.
        boolean isFull = !send(lastSubmitted.isEmpty() ? api : patient);
        readEarlierResults();
        if (!hasResult() && hasUnfinished()) {
            boolean canGoOn = !isFull && (!submitter.isEmpty() || (hasRoom() && !source.isExhausted()));
            collect(canGoOn ? Duration.ZERO : isFull ? ROOM : IDLE);
        }
    }

    /** Sends what would otherwise wait for a slow loop body or a slow source of configs. */
    void flush() {
        if (feed.isPresent()) {
            send(api.with(HASTY));
        }
    }

    /** Frees what nobody will collect. It gives up soon, because the holds also expire by themselves. */
    void abandon() {
        if (lastSubmitted.isEmpty() && (plan.resumable() || feed.isEmpty())) {
            return;
        }
        progress.finish();
        Api hasty = api.with(HASTY);
        try {
            if (plan.resumable()) {
                if (!submitted.isEmpty() || !ended.isEmpty()) {
                    log.leaves(!submitted.isEmpty());
                }
                acknowledge(hasty);
            } else {
                // The name is random, so its prefix is exact. Running items may be hours into their work, so they
                // finish.
                WorkSelection all = WorkSelection.ofPrefix(hasty, plan.name() + "-");
                all.status("pending").cancel();
                all.release();
            }
        } catch (RingRiftException | CancellationException failure) {
            Log.write(Level.WARNING, "The rest of " + plan.name() + " stays in the queue: " + failure.getMessage());
        }
    }

    /** Returns false if there are items to submit, and none has room. */
    private boolean send(Api asking) {
        acknowledge(asking);
        OptionalLong size = source.size();
        if (!submitter.isEmpty()) {
            return submit(asking, size);
        }
        if (size.isPresent() && !size.equals(submittedSize) && lastSubmitted.isPresent()) {
            requests.submitSize(asking, lastSubmitted.get().options(), size.getAsLong());
            submittedSize = size;
        }
        return true;
    }

    private void acknowledge(Api asking) {
        while (!delivered.isEmpty()) {
            List<String> some = delivered.subList(0, Math.min(Submitter.MAX_ITEMS, delivered.size()));
            asking.repeat("/work-bulk/acknowledge", Map.of("work_ids", some), Duration.ZERO);
            some.clear();
        }
    }

    private boolean submit(Api asking, OptionalLong size) {
        List<WorkItem> receipts = submitter.sendSome(batch -> requests.submit(asking, batch, size));
        ReuseTally tally = new ReuseTally();
        for (WorkItem receipt : receipts) {
            Item item = unfinished.get(receipt.id());
            submittedSize = size;
            submitted.add(item.id());
            if (receipt.isOver()) {
                unread.add(item.id());
            }
            if (item.number() > lastSubmitted.map(Item::number).orElse(0L)) {
                lastSubmitted = Optional.of(item);
                tally.add(receipt);
                earlier.ifPresent(run -> run.compareDigest(item));
            } else if (receipt.json().path("created").asBoolean()) {
                log.runsAgain(item.id());
            }
        }
        if (tally.hasEndedItems() && plan.resumable()) {
            log.foundOldResults(tally);
        }
        return !receipts.isEmpty();
    }

    private void readEarlierResults() {
        for (String id : List.copyOf(unread)) {
            // The item was there a moment ago. If it is gone now, it runs again like any other that is no longer kept.
            if (submitted.contains(id) && read(id).isEmpty()) {
                submitted.remove(id);
                submitter.add(unfinished.get(id));
            }
            unread.remove(id);
        }
    }

    private void collect(Duration wait) {
        boolean isUpToDate = poll(wait);
        if (isUpToDate && !submitted.isEmpty() && System.nanoTime() - lastNews >= IDLE.toNanos()) {
            checkOldest();
        }
    }

    /** Returns whether the feed has now reported everything that has ended. */
    private boolean poll(Duration wait) {
        SweepFeed.Page page = feed.orElseThrow().poll(wait, submitted.size());
        page.items().forEach(this::note);
        if (page.missed()) {
            // The agent skips the items that it still has, and the others run again.
            submitted.clear();
            submitter.clear();
            unfinished.values().forEach(submitter::add);
        }
        return !page.missed() && !page.more();
    }

    /** The feed does not report deletions, and the item says why it waits. */
    private void checkOldest() {
        lastNews = System.nanoTime();
        Optional<WorkItem> oldest = read(submitted.iterator().next());
        if (oldest.isPresent() && !oldest.get().isOver()) {
            log.explain(oldest.get());
            return;
        }
        List<String> gone =
                List.copyOf(submitted).stream().filter(id -> read(id).isEmpty()).toList();
        // If one of them has ended and was forgotten meanwhile, the feed says so now.
        if (poll(Duration.ZERO)) {
            gone.stream().filter(submitted::contains).map(this::deleted).forEach(this::note);
        }
    }

    private WorkItem deleted(String id) {
        return new WorkItem(
                unfinished.get(id).json().put("status", "cancelled").put("error", "The work item was deleted."));
    }

    private Optional<WorkItem> read(String id) {
        Optional<WorkItem> item = patient.find("/work/" + Api.segment(id)).map(WorkItem::new);
        item.ifPresent(this::note);
        return item;
    }

    private void note(WorkItem item) {
        if (item.isOver() && submitted.remove(item.id())) {
            unfinished.remove(item.id());
            ended.put(item.id(), item);
            if (!plan.ordered()) {
                order.add(item.id());
            }
            lastNews = System.nanoTime();
            progress.count(item);
        }
    }
}
