package io.ringrift.agent.state.work;

import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.TableReader;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Command.NewWork;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.model.RecentChanges;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.model.WorkHistory;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.model.WorkLease;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/** Work: added, claimed, started, and completed or failed. Every piece is in exactly one state, and held by one node at most. */
public final class WorkQueue {
    /** The heap that the index takes for each type, beyond the estimates of its items. */
    public static final int TYPE_BYTES = 250;

    private static final byte[] NOTHING = "null".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] TOO_LARGE =
            "\"the error was not kept: the replicated state is full\"".getBytes(StandardCharsets.US_ASCII);
    private static final int PAGE_BYTES = 1 << 20;
    private static final Set<Status> HELD = Set.of(Status.CLAIMED, Status.RUNNING);

    public final WorkTypes types;
    public final Cordons cordons;

    private final Budget budget;
    private final WorkTable table;
    private final WorkIndex index;
    private final Dependencies dependencies;
    private long sequence;

    public WorkQueue(Budget budget) {
        this.budget = budget;
        this.table = new WorkTable(budget);
        this.index = table.index;
        this.dependencies = new Dependencies(table, budget);
        this.types = new WorkTypes(index);
        this.cordons = new Cordons(index);
    }

    public Answer add(List<NewWork> wanted, long now) {
        Set<String> ids = new HashSet<>();
        for (NewWork work : wanted) {
            requireDependencies(work, ids);
            work.id()
                    .filter(id -> table.items().containsKey(id) || !ids.add(id))
                    .ifPresent(id -> {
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
        return new Answer.Added(
                added.stream().map(item -> dependencies.begin(item, now)).toList());
    }

    /** @param before the ids of what is added with it, before it */
    private void requireDependencies(NewWork work, Set<String> before) {
        for (String id : work.terms().dependsOn()) {
            if (!table.items().containsKey(id) && !before.contains(id)) {
                throw new Refused(
                        Answer.Code.NOT_FOUND,
                        "There is no work " + id
                                + " to depend on, or it was finished and forgotten; nothing was added.",
                        Map.of("work_id", id));
            }
        }
    }

    public Answer claim(String node, Set<String> wanted, int max, long now) {
        List<WorkItem> claimed = new ArrayList<>();
        int bytes = 0;
        while (claimed.size() < max && !cordons.isCordoned(node)) {
            Optional<WorkItem> best = index.best(wanted, types::isOpen);
            bytes += best.map(item -> item.config().length + item.outcome().length)
                    .orElse(0);
            if (best.isEmpty() || (bytes > PAGE_BYTES && !claimed.isEmpty())) {
                break;
            }
            claimed.add(table.put(best.get().claimed(node, now)));
        }
        return new Answer.Claimed(claimed);
    }

    public Answer start(Command.StartWork by, long now) {
        WorkItem item = heldBy(by.id(), by.node(), by.attempt(), "started", Set.of(Status.CLAIMED), now);
        return new Answer.Work(table.put(item.started(now)));
    }

    public Answer complete(Command.CompleteWork by, long now) {
        WorkItem item = heldBy(by.id(), by.node(), by.attempt(), "completed", Set.of(Status.RUNNING), now);
        if (!budget.makesRoom()) {
            budget.require(by.result().length);
        }
        return new Answer.Work(end(item.completed(by.result(), now), now));
    }

    public Answer fail(Command.FailWork by, long now) {
        WorkItem item = heldBy(by.id(), by.node(), by.attempt(), "failed", HELD, now);
        if (!budget.makesRoom()) {
            budget.require(by.error().length);
        }
        boolean fits = budget.fits(by.error().length - item.outcome().length);
        WorkItem whole = released(item, by, by.error(), now);
        WorkItem after = fits || whole.status().isFinished() ? whole : released(item, by, TOO_LARGE, now);
        return new Answer.Work(end(after, now));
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
        WorkItem item = heldBy(by.id(), by.node(), by.attempt(), "worked on", HELD, now);
        WorkItem beaten = table.put(beaten(item, by.progress(), now));
        return new Answer.Beat(
                beaten.id(), beaten.attempt(), beaten.lease().cancelled(), beaten.deadlineMillis() - now);
    }

    private WorkItem beaten(WorkItem item, Optional<byte[]> reported, long now) {
        byte[] progress = reported.orElse(item.lease().progress());
        boolean fits = budget.fits(progress.length - item.lease().progress().length);
        return item.beaten(fits ? progress : item.lease().progress(), now);
    }

    /** Its worker was told to stop. */
    public Answer interrupt(Command.InterruptWork by, long now) {
        WorkItem item = heldBy(by.id(), by.node(), OptionalInt.of(by.attempt()), "given back", HELD, now);
        return new Answer.Work(interrupt(beaten(item, by.progress(), now), false, now));
    }

    private WorkItem interrupt(WorkItem item, boolean resumable, long now) {
        return item.lease().history().interruptions() < WorkHistory.MAX_INTERRUPTIONS
                ? end(item.interrupted(resumable, now), now)
                : release(item, "interrupted more than " + WorkHistory.MAX_INTERRUPTIONS + " times", now);
    }

    public Answer retry(String id, long now) {
        return dependencies.retry(id, now);
    }

    /** Ends what nobody holds; else its claimant is told with its next heartbeat. Once more changes nothing. */
    public Answer cancel(String id, long now) {
        WorkItem item = table.present(id);
        if (item.status() == Status.COMPLETED || item.status() == Status.FAILED) {
            throw WorkErrors.wrongState(item, "cancelled");
        }
        return new Answer.Work(item.lease().cancelled() ? item : end(item.cancelled(now), now));
    }

    /** Nobody took the answer to the claim: it goes back at once, and the claim does not count. */
    public Answer giveBack(Command.ReturnWork by, long now) {
        WorkItem item =
                heldBy(by.id(), by.node(), OptionalInt.of(by.attempt()), "given back", Set.of(Status.CLAIMED), now);
        return new Answer.Work(end(item.untaken(now), now));
    }

    /** @throws Refused where somebody holds it */
    public Answer delete(String id, long now) {
        WorkItem item = table.present(id);
        if (item.status().isHeld()) {
            throw WorkErrors.wrongState(item, "deleted before it has ended");
        }
        if (!item.status().isFinished()) {
            dependencies.settle(item.failed(WorkErrors.quoted("deleted"), now), now);
        }
        remove(item);
        return new Answer.Work(item);
    }

    public Optional<WorkItem> find(String id) {
        return table.find(id);
    }

    /** The ids of the items that changed last. */
    public RecentChanges changes() {
        return table.changedItems;
    }

    public Optional<WorkItem> oldestFinished() {
        return index.oldestFinished();
    }

    /** The oldest of the results that are kept for dependants. */
    public Optional<WorkItem> oldestKept() {
        return index.oldestKept();
    }

    public Answer get(String id) {
        return new Answer.Work(table.present(id));
    }

    public Answer list(Command.ListWork by) {
        List<WorkItem> page = new ArrayList<>();
        int bytes = 0;
        NavigableMap<String, WorkItem> from =
                by.after().map(id -> table.items().tailMap(id, false)).orElse(table.items());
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
    public long pending(Set<String> wanted) {
        return types.offered(wanted);
    }

    /** Ends claims that are overdue, lets begin what was to wait until now, and forgets what ended long ago. */
    public void advance(long now) {
        cordons.advance(now);
        for (Optional<WorkItem> due = index.overdue(now); due.isPresent(); due = index.overdue(now)) {
            release(due.get(), overdue(due.get()), now);
        }
        for (Optional<WorkItem> due = index.due(now); due.isPresent(); due = index.due(now)) {
            table.put(due.get().with(due.get().lease().withNotBeforeMillis(0)));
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
                table.put(item.beaten(item.lease().progress(), now));
            }
        }
    }

    /** Takes back what the nodes that are gone can no longer do. */
    public void release(Command.NodesGone gone, long now) {
        cordons.clear(gone.left());
        for (WorkItem item : index.held()) {
            String node = item.claimant().orElse("");
            if (gone.left().contains(node)) {
                interrupt(item, true, now);
            } else if (isLost(item, gone)) {
                release(item, lost(node), now);
            }
        }
    }

    /** Whether {@link #release} would change anything. */
    public boolean isAffectedBy(Command.NodesGone gone) {
        return gone.left().stream().anyMatch(cordons::isCordoned)
                || index.held().stream().anyMatch(item -> isLost(item, gone));
    }

    private static boolean isLost(WorkItem item, Command.NodesGone gone) {
        String node = item.claimant().orElse("");
        return gone.nodes().contains(node)
                && !(item.lease().heartbeatMillis() > 0 && gone.restarting().contains(node));
    }

    private static String lost(String node) {
        return "the node " + node + " is gone";
    }

    /** The command that fails the present attempt of held work because its node is gone. */
    public static Command failLost(WorkItem item) {
        String node = item.claimant().orElseThrow();
        return new Command.FailWork(
                item.id(),
                node,
                OptionalInt.of(item.attempt()),
                WorkErrors.quoted(lost(node)),
                true,
                OptionalLong.empty());
    }

    /** The work that is claimed or running. */
    public List<WorkItem> held() {
        return index.held();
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

    /** The lowest version of a snapshot that can hold all work items. */
    public int version() {
        return Formats.of(table.items().values(), WorkItem::version);
    }

    public void write(Encoder out, int version) throws IOException {
        out.number(sequence).many(table.items().values(), (to, item) -> item.write(to, version));
    }

    public TableReader rows(int version) {
        return new TableReader(in -> sequence = in.counter(), in -> table.put(WorkItem.read(in, version)));
    }

    /** After a restore: no number comes a second time. */
    public void continueFrom(WorkQueue before) {
        cordons.continueFrom(before.cordons);
        sequence = Math.max(sequence, before.sequence);
    }

    public Collection<WorkItem> items() {
        return Collections.unmodifiableCollection(table.items().values());
    }

    /** The number of types that have items. */
    public int typeCount() {
        return index.types().size();
    }

    /** Whether a work item was ever added. */
    public boolean wasUsed() {
        return sequence > 0;
    }

    public int size() {
        return table.items().size();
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
        while (table.items().containsKey(id) || taken.contains(id)) {
            id += "-1";
        }
        return id;
    }

    private WorkItem release(WorkItem item, String why, long now) {
        return end(item.released(WorkErrors.quoted(why), now), now);
    }

    /** Stores what may have ended with that; then what depends on it goes on, or fails. */
    private WorkItem end(WorkItem item, long now) {
        table.put(item);
        if (item.status().isFinished()) {
            dependencies.settle(item, now);
        }
        return item;
    }

    /** Forgets a piece of work. */
    public void remove(WorkItem item) {
        table.remove(item);
    }

    /** Work that was interrupted when its node left is held again if its worker turns out to be alive. */
    private WorkItem reportedBy(String id, String node, OptionalInt attempt, long now) {
        WorkItem item = table.present(id);
        boolean resumes = item.isResumableBy(node)
                && attempt.orElse(item.attempt()) == item.attempt()
                && !cordons.isCordoned(node)
                && types.isOpen(item.type());
        return resumes ? item.resumed(now) : item;
    }

    private WorkItem heldBy(String id, String node, OptionalInt attempt, String what, Set<Status> from, long now) {
        WorkItem item = reportedBy(id, node, attempt, now);
        String status = WorkErrors.status(item);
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
            throw WorkErrors.wrongState(item, what);
        }
        return item;
    }
}
