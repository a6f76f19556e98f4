package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps a bounded window of a sweep in the cluster, and collects its results. The cluster holds each result until the
 * caller asks for the next one, so a slow or absent caller loses none.
 */
final class SweepWindow implements Iterator<WorkItem> {
    /** Long enough for a laptop that is closed over a weekend. */
    private static final Duration HOLD = Duration.ofDays(3);
    /** A slow source of configs must not keep the first ones from the workers. */
    private static final Duration TAKE = Duration.ofMillis(100);

    private static final Duration IDLE = Duration.ofSeconds(5);
    private static final Duration ROOM = Duration.ofSeconds(1);
    /** While many items are open, a short pause between polls lets one request serve many of them. */
    private static final long PAUSE_NANOS_PER_OPEN_ITEM = 50_000;

    private static final long LONGEST_PAUSE_NANOS = 50_000_000;

    /** @param resumable whether the user knows the name, and can come back for the rest */
    record Plan(String name, int size, boolean ordered, boolean resumable) {}

    private final Api api;
    private final Api patient;
    private final Plan plan;
    private final Iterator<NewWork> source;
    private final ProgressLine progress;
    private final Submitter submitter;

    private final Map<String, JsonNode> unfinished = new LinkedHashMap<>();
    private final Set<String> submitted = new LinkedHashSet<>();
    private final Map<String, WorkItem> ended = new HashMap<>();
    /** The ids in the order in which they are to be delivered. */
    private final Deque<String> order = new ArrayDeque<>();

    private final List<String> delivered = new ArrayList<>();
    private Optional<String> current = Optional.empty();
    private Optional<String> cursor = Optional.empty();
    private long nextPoll = System.nanoTime();
    private long lastNews = System.nanoTime();
    private boolean hasExplained;
    private boolean closed;

    SweepWindow(Api api, Plan plan, Iterator<NewWork> source, ProgressLine progress) {
        this.api = api;
        this.patient = api.with(Patience.FOREVER);
        this.plan = plan;
        this.source = source;
        this.progress = progress;
        this.submitter = new Submitter(api);
    }

    @Override
    public boolean hasNext() {
        current.ifPresent(delivered::add);
        current = Optional.empty();
        while (!closed && !ended.containsKey(order.peek())) {
            take();
            if (unfinished.isEmpty()) {
                acknowledge(patient);
                closed = true;
                progress.finish();
            } else {
                step();
            }
        }
        progress.clear();
        return !closed;
    }

    @Override
    public WorkItem next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        current = Optional.of(order.remove());
        return ended.remove(current.get());
    }

    /** Frees what nobody will collect. It gives up soon, because the holds also expire by themselves. */
    void close() {
        if (closed || cursor.isEmpty()) {
            return;
        }
        closed = true;
        progress.finish();
        Api hasty = api.with(Patience.of(IDLE));
        try {
            if (plan.resumable()) {
                acknowledge(hasty);
            } else {
                // Running items may be hours into their work, so they finish.
                new WorkSelection(hasty, plan.name() + "-").status("pending").cancel();
                new WorkSelection(hasty, plan.name() + "-").acknowledge();
            }
        } catch (RingRiftException | CancellationException failure) {
            Log.write(Level.WARNING, "The rest of " + plan.name() + " stays in the queue: " + failure.getMessage());
        }
    }

    private boolean hasRoom() {
        return unfinished.size() + ended.size() < plan.size() && submitter.fitsOneRequest() && source.hasNext();
    }

    private void take() {
        long began = System.nanoTime();
        while ((unfinished.isEmpty() || System.nanoTime() - began < TAKE.toNanos()) && hasRoom()) {
            ObjectNode item = ((ObjectNode) source.next().json()).put("hold_seconds", HOLD.toSeconds());
            String id = item.path("work_id").asText();
            unfinished.put(id, item);
            submitter.add(item);
            if (plan.ordered()) {
                order.add(id);
            }
        }
    }

    private void step() {
        if (cursor.isEmpty()) {
            skipToNow(api);
        }
        progress.draw();
        acknowledge(patient);
        boolean isFull = !submitter.isEmpty() && !submit();
        if (!ended.containsKey(order.peek())) {
            boolean canGoOn = !isFull && (!submitter.isEmpty() || hasRoom());
            collect(canGoOn ? Duration.ZERO : isFull ? ROOM : IDLE);
        }
    }

    private void skipToNow(Api asking) {
        try {
            cursor = Json.text(asking.get("/work-ended?cursor=now"), "cursor");
        } catch (ApiException refused) {
            throw refused.is("NOT_FOUND") ? refused.with("Sweeps need agents of version 0.3.0.") : refused;
        }
    }

    private void acknowledge(Api asking) {
        while (!delivered.isEmpty()) {
            List<String> some = delivered.subList(0, Math.min(Submitter.MAX_ITEMS, delivered.size()));
            asking.repeat("/work-bulk/acknowledge", Map.of("work_ids", some), Duration.ZERO);
            some.clear();
        }
    }

    private boolean submit() {
        List<WorkItem> answers = submitter.sendSome();
        for (WorkItem answer : answers) {
            if (answer.json().path("differs").asBoolean()) {
                String problem = "The work item " + answer.id()
                        + " exists with another type or config. Choose another name, or delete the earlier items.";
                throw ApiException.of(
                        409, Json.object().put("code", "ALREADY_EXISTS").put("error", problem));
            }
            submitted.add(answer.id());
            if (answer.isOver()) {
                read(answer.id());
            }
        }
        return !answers.isEmpty();
    }

    private void collect(Duration wait) {
        if (!wait.isZero()) {
            LockSupport.parkNanos(nextPoll - System.nanoTime());
        }
        JsonNode page = poll(wait);
        Json.elements(page.path("items")).map(WorkItem::new).forEach(this::note);
        boolean more = page.path("more").asBoolean();
        nextPoll = System.nanoTime()
                + (more ? 0 : Math.min(LONGEST_PAUSE_NANOS, PAUSE_NANOS_PER_OPEN_ITEM * submitted.size()));
        if (page.path("missed").asBoolean()) {
            // The agent skips the items that it still has, and the others run again.
            submitted.clear();
            submitter.clear();
            unfinished.values().forEach(submitter::add);
        } else if (!more && !submitted.isEmpty() && System.nanoTime() - lastNews >= IDLE.toNanos()) {
            checkOldest();
        }
    }

    private JsonNode poll(Duration wait) {
        String target = "/work-ended?limit=1000&prefix=" + Api.segment(plan.name() + "-") + "&cursor="
                + Api.segment(cursor.orElseThrow()) + "&wait_seconds=" + wait.toSeconds();
        try {
            JsonNode page = patient.get(target, wait);
            cursor = Json.text(page, "cursor");
            return page;
        } catch (ApiException refused) {
            if (!refused.is("CURSOR_EXPIRED")) {
                throw refused;
            }
            skipToNow(patient);
            return Json.object().put("missed", true);
        }
    }

    /** The feed does not report deletions, and the item says why it waits. */
    private void checkOldest() {
        lastNews = System.nanoTime();
        WorkItem oldest = read(submitted.iterator().next());
        if (oldest.isOver()) {
            List.copyOf(submitted).forEach(this::read);
        } else if (!hasExplained && oldest.pendingReason().equals(Optional.of("no_worker"))) {
            hasExplained = true;
            progress.clear();
            Log.write(
                    Level.WARNING,
                    plan.name() + " waits: " + oldest.pendingMessage().orElse("no worker") + ".");
        }
    }

    private WorkItem read(String id) {
        WorkItem item = new WorkItem(patient.find("/work/" + Api.segment(id))
                .orElseGet(() -> ((ObjectNode) unfinished.get(id))
                        .put("status", "cancelled")
                        .put("error", "Somebody deleted it.")));
        note(item);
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
