package io.ringrift.agent.state.work;

import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.TableReader;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Command.NewWork;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.model.WorkLease;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Work: added, claimed, started, and completed or failed. Every piece is in exactly one state, and held by one node at most. */
public final class WorkQueue {
    private static final byte[] NOTHING = "null".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] TOO_LARGE =
            "\"the error was not kept: the replicated state is full\"".getBytes(StandardCharsets.US_ASCII);
    private static final int PAGE_BYTES = 1 << 20;
    private static final Set<Status> HELD = Set.of(Status.CLAIMED, Status.RUNNING);

    private final Budget budget;
    private final NavigableMap<String, WorkItem> items = new TreeMap<>();
    private final WorkIndex index = new WorkIndex();
    private long sequence;

    public WorkQueue(Budget budget) {
        this.budget = budget;
    }

    public Answer add(List<NewWork> wanted, long now) {
        Set<String> ids = new HashSet<>();
        for (NewWork work : wanted) {
            requireDependencies(work, ids);
            work.id().filter(id -> items.containsKey(id) || !ids.add(id)).ifPresent(id -> {
                throw new Refused(
                        Answer.Code.ALREADY_EXISTS,
                        "There is work " + id + " already; nothing was added.",
                        Map.of("work_id", id));
            });
        }
        List<WorkItem> added = new ArrayList<>();
        long next = sequence;
        for (NewWork work : wanted) {
            next++;
            added.add(item(work, next, unused(work, next, ids), now));
        }
        budget.require(added.stream().mapToLong(WorkItem::size).sum());
        sequence = next;
        return new Answer.Added(added.stream().map(item -> begin(item, now)).toList());
    }

    /** @param before the ids of what is added with it, before it */
    private void requireDependencies(NewWork work, Set<String> before) {
        for (String id : work.terms().dependsOn()) {
            if (!items.containsKey(id) && !before.contains(id)) {
                throw new Refused(
                        Answer.Code.NOT_FOUND,
                        "There is no work " + id
                                + " to depend on, or it was finished and forgotten; nothing was added.",
                        Map.of("work_id", id));
            }
        }
    }

    /** What it depends on may have ended before. */
    private WorkItem begin(WorkItem item, long now) {
        WorkItem begun = item;
        for (String id : item.lease().dependsOn()) {
            WorkItem other = items.get(id);
            if (other.status().isFinished() && !begun.status().isFinished()) {
                begun = after(begun, other, now);
            }
        }
        put(begun);
        return begun;
    }

    public Answer claim(String node, Set<String> types, int max, long now) {
        List<WorkItem> claimed = new ArrayList<>();
        int bytes = 0;
        while (claimed.size() < max) {
            Optional<WorkItem> best = index.best(types);
            bytes += best.map(item -> item.config().length + item.outcome().length)
                    .orElse(0);
            if (best.isEmpty() || (bytes > PAGE_BYTES && !claimed.isEmpty())) {
                break;
            }
            claimed.add(change(best.get(), best.get().claimed(node, now)));
        }
        return new Answer.Claimed(claimed);
    }

    public Answer start(Command.StartWork by, long now) {
        WorkItem item = heldBy(by.id(), by.node(), by.attempt(), "started", Set.of(Status.CLAIMED));
        return new Answer.Work(change(item, item.started(now)));
    }

    public Answer complete(Command.CompleteWork by, long now) {
        WorkItem item = heldBy(by.id(), by.node(), by.attempt(), "completed", Set.of(Status.RUNNING));
        if (!budget.makesRoom()) {
            budget.require(by.result().length);
        }
        return new Answer.Work(end(item, item.completed(by.result(), now), now));
    }

    public Answer fail(Command.FailWork by, long now) {
        WorkItem item = heldBy(by.id(), by.node(), by.attempt(), "failed", HELD);
        if (!budget.makesRoom()) {
            budget.require(by.error().length);
        }
        boolean fits = budget.fits(by.error().length - item.outcome().length);
        WorkItem whole = released(item, by, by.error(), now);
        WorkItem after = fits || whole.status().isFinished() ? whole : released(item, by, TOO_LARGE, now);
        return new Answer.Work(end(item, after, now));
    }

    private static WorkItem released(WorkItem item, Command.FailWork by, byte[] error, long now) {
        return item.released(
                error,
                now,
                by.retry() && item.attempts() < item.maxAttempts(),
                by.pauseMillis().orElse(item.lease().pauseMillis(item.attempts())));
    }

    /** Its claimant lives, and hears whether it is to stop. */
    public Answer heartbeat(Command.HeartbeatWork by, long now) {
        WorkItem item = heldBy(by.id(), by.node(), by.attempt(), "worked on", HELD);
        byte[] progress = by.progress().orElse(item.lease().progress());
        boolean fits = budget.fits(progress.length - item.lease().progress().length);
        WorkItem beaten =
                change(item, item.beaten(fits ? progress : item.lease().progress(), now));
        return new Answer.Beat(
                beaten.id(), beaten.attempt(), beaten.lease().cancelled(), beaten.deadlineMillis() - now);
    }

    /** Ends what nobody holds; else its claimant is told with its next heartbeat. Once more changes nothing. */
    public Answer cancel(String id, long now) {
        WorkItem item = present(id);
        if (item.status() == Status.COMPLETED || item.status() == Status.FAILED) {
            throw wrongState(item, "cancelled");
        }
        return new Answer.Work(item.lease().cancelled() ? item : end(item, item.cancelled(now), now));
    }

    /** Nobody took the answer to the claim: it goes back at once, and the claim does not count. */
    public Answer giveBack(Command.ReturnWork by, long now) {
        WorkItem item = heldBy(by.id(), by.node(), OptionalInt.of(by.attempt()), "given back", Set.of(Status.CLAIMED));
        return new Answer.Work(end(item, item.untaken(now), now));
    }

    /** @throws Refused where somebody holds it */
    public Answer delete(String id, long now) {
        WorkItem item = present(id);
        if (item.status().isHeld()) {
            throw wrongState(item, "deleted before it has ended");
        }
        if (!item.status().isFinished()) {
            settle(item.failed(quoted("deleted"), now), now);
        }
        remove(item);
        return new Answer.Work(item);
    }

    public Optional<WorkItem> find(String id) {
        return Optional.ofNullable(items.get(id));
    }

    public Optional<WorkItem> oldestFinished() {
        return index.oldestFinished();
    }

    public Answer get(String id) {
        return new Answer.Work(present(id));
    }

    public Answer list(Command.ListWork by) {
        List<WorkItem> page = new ArrayList<>();
        int bytes = 0;
        NavigableMap<String, WorkItem> from =
                by.after().map(id -> items.tailMap(id, false)).orElse(items);
        for (WorkItem item : from.values()) {
            if (by.status().filter(wanted -> wanted != item.status()).isPresent()
                    || by.type().filter(wanted -> !wanted.equals(item.type())).isPresent()
                    || by.node()
                            .filter(wanted -> !item.claimant().equals(by.node()))
                            .isPresent()) {
                continue;
            }
            bytes += item.config().length + item.outcome().length;
            if (page.size() == by.limit() || (bytes > PAGE_BYTES && !page.isEmpty())) {
                return new Answer.WorkPage(page, true);
            }
            page.add(item);
        }
        return new Answer.WorkPage(page, false);
    }

    public Answer count() {
        return new Answer.WorkCounts(index.counts());
    }

    /** How many pieces there are in each status. */
    public Map<Status, Long> counts() {
        Map<Status, Long> counts = new EnumMap<>(Status.class);
        for (Status status : Status.values()) {
            counts.put(status, index.count(status));
        }
        return counts;
    }

    /** How much there is to be claimed of these types; none: of any type. */
    public long pending(Set<String> types) {
        return index.pending(types);
    }

    /** Ends claims that are overdue, lets begin what was to wait until now, and forgets what ended long ago. */
    public void advance(long now) {
        for (Optional<WorkItem> due = index.overdue(now); due.isPresent(); due = index.overdue(now)) {
            release(due.get(), overdue(due.get()), now);
        }
        for (Optional<WorkItem> due = index.due(now); due.isPresent(); due = index.due(now)) {
            change(due.get(), due.get().with(due.get().lease().notBefore(0)));
        }
        for (Optional<WorkItem> old = index.forgettable(now); old.isPresent(); old = index.forgettable(now)) {
            remove(old.get());
        }
    }

    private static String overdue(WorkItem item) {
        long heartbeat = item.lease().heartbeatMillis();
        return heartbeat > 0 && item.deadlineMillis() < item.changedMillis() + item.timeoutMillis()
                ? "no heartbeat for " + heartbeat / 1000.0 + " s"
                : "timed out after " + item.timeoutMillis() / 1000.0 + " s";
    }

    /** Gives everybody who has to send heartbeats the whole time for the next one: while nobody led they could not. */
    public void renew(long now) {
        for (WorkItem item : index.held()) {
            if (item.lease().heartbeatMillis() > 0) {
                change(item, item.beaten(item.lease().progress(), now));
            }
        }
    }

    /** What these nodes hold goes back. */
    public void release(Set<String> nodes, long now) {
        for (WorkItem item : index.held()) {
            item.claimant()
                    .filter(nodes::contains)
                    .ifPresent(node -> release(item, "the node " + node + " is gone", now));
        }
    }

    /** Who holds work. */
    public Set<String> claimants() {
        Set<String> claimants = new TreeSet<>();
        index.held().forEach(item -> item.claimant().ifPresent(claimants::add));
        return claimants;
    }

    public OptionalLong nextDeadline() {
        return index.nextDeadline();
    }

    /** Whether a snapshot of the first version can hold all of it. */
    public boolean isPlain() {
        return items.values().stream().allMatch(WorkItem::isPlain);
    }

    public void write(Encoder out, boolean plain) throws IOException {
        out.number(sequence).many(items.values(), (to, item) -> {
            if (plain) {
                item.write(to);
            } else {
                item.writeWhole(to);
            }
        });
    }

    public TableReader rows(boolean plain) {
        return new TableReader(
                in -> sequence = in.number(), in -> put(plain ? WorkItem.read(in) : WorkItem.readWhole(in)));
    }

    /** After a restore: no number comes a second time. */
    public void continueFrom(WorkQueue before) {
        sequence = Math.max(sequence, before.sequence);
    }

    public int size() {
        return items.size();
    }

    private static WorkItem item(NewWork work, long number, String id, long now) {
        return new WorkItem(
                id,
                work.type(),
                work.config(),
                work.priority(),
                work.maxAttempts(),
                work.timeoutMillis(),
                number,
                now,
                Status.PENDING,
                0,
                Optional.empty(),
                now,
                0,
                NOTHING,
                WorkLease.of(work.terms(), now));
    }

    private String unused(NewWork work, long number, Set<String> taken) {
        if (work.id().isPresent()) {
            return work.id().get();
        }
        String id = "work-" + number;
        while (items.containsKey(id) || taken.contains(id)) {
            id += "-1";
        }
        return id;
    }

    private void release(WorkItem item, String why, long now) {
        end(item, item.released(quoted(why), now), now);
    }

    /** As a JSON text; ids may have any character in them. */
    private static byte[] quoted(String why) {
        StringBuilder json = new StringBuilder("\"");
        for (char c : why.toCharArray()) {
            boolean plain = c >= ' ' && c != '"' && c != '\\';
            json.append(plain ? String.valueOf(c) : String.format("\\u%04x", (int) c));
        }
        return json.append('"').toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Changes what may have ended with that; then what depends on it goes on, or fails. */
    private WorkItem end(WorkItem before, WorkItem after, long now) {
        change(before, after);
        if (after.status().isFinished()) {
            settle(after, now);
        }
        return after;
    }

    private void settle(WorkItem first, long now) {
        Queue<WorkItem> ended = new ArrayDeque<>(List.of(first));
        while (!ended.isEmpty()) {
            WorkItem one = ended.remove();
            for (String id : index.dependents(one.id())) {
                WorkItem next = after(items.get(id), one, now);
                change(items.get(id), next);
                if (next.status().isFinished()) {
                    ended.add(next);
                }
            }
        }
    }

    /** What becomes of {@code item} when {@code ended}, which it depends on, has ended. */
    private static WorkItem after(WorkItem item, WorkItem ended, long now) {
        if (ended.status() == Status.COMPLETED) {
            List<String> left = item.lease().dependsOn().stream()
                    .filter(id -> !id.equals(ended.id()))
                    .toList();
            return item.with(item.lease().dependingOn(left));
        }
        String what = ended.status().name().toLowerCase(Locale.ROOT);
        return item.failed(quoted("depends on work " + ended.id() + ", which is " + what), now);
    }

    private WorkItem change(WorkItem before, WorkItem after) {
        index.remove(before);
        budget.remove(before.size(), before.status().isFinished());
        put(after);
        return after;
    }

    private void put(WorkItem item) {
        items.put(item.id(), item);
        index.add(item);
        budget.add(item.size(), item.status().isFinished());
    }

    /** Forgets a piece of work. */
    public void remove(WorkItem item) {
        index.remove(item);
        items.remove(item.id());
        budget.remove(item.size(), item.status().isFinished());
    }

    private WorkItem present(String id) {
        WorkItem item = items.get(id);
        if (item == null) {
            throw new Refused(Answer.Code.NOT_FOUND, "There is no work " + id + ".");
        }
        return item;
    }

    private WorkItem heldBy(String id, String node, OptionalInt attempt, String what, Set<Status> from) {
        WorkItem item = present(id);
        String status = item.status().name().toLowerCase(Locale.ROOT);
        if (attempt.isPresent() && (attempt.getAsInt() != item.attempt() || item.status() == Status.PENDING)) {
            throw new Refused(
                    Answer.Code.STALE_ATTEMPT,
                    "Attempt " + attempt.getAsInt() + " of work " + id + " is over: it is " + status
                            + ", and the last attempt was " + item.attempt() + ".",
                    Map.of("work_id", id, "attempt", Integer.toString(item.attempt()), "status", status));
        }
        if (item.status().isHeld() && !item.claimant().equals(Optional.of(node))) {
            String holder = item.claimant().orElseThrow();
            throw new Refused(
                    Answer.Code.NOT_CLAIMANT,
                    "Work " + id + " is " + status + " by " + holder + ", so it cannot be " + what + " by " + node
                            + ".",
                    Map.of("work_id", id, "claimant", holder, "status", status));
        }
        if (!from.contains(item.status())) {
            throw wrongState(item, what);
        }
        return item;
    }

    private static Refused wrongState(WorkItem item, String what) {
        String status = item.status().name().toLowerCase(Locale.ROOT);
        return new Refused(
                Answer.Code.WRONG_STATE,
                "Work " + item.id() + " is " + status + ", so it cannot be " + what + ".",
                Map.of("work_id", item.id(), "status", status));
    }
}
