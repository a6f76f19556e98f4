package io.ringrift.agent.state.work;

import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.RowCodec;
import io.ringrift.agent.state.codec.TableReader;
import io.ringrift.agent.state.finished.Archive;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Command.NewWork;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.RecentChanges;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.model.Rules;
import io.ringrift.agent.state.model.StateRequest.Submission;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.model.WorkSummary;
import io.ringrift.agent.state.timeline.Attempt.Outcome;
import io.ringrift.agent.state.timeline.ErrorText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.LongStream;

/** Work: added, claimed, started, and completed or failed. Every piece is in exactly one state, and held by one node at most. */
public final class WorkQueue {
    /** The heap that the index takes for each type, beyond the estimates of its items. */
    public static final int TYPE_BYTES = 250;

    private static final byte[] TOO_LARGE =
            "\"the error was not kept: the replicated state is full\"".getBytes(StandardCharsets.US_ASCII);
    static final int PAGE_BYTES = 1 << 20;
    private static final Set<Status> HELD = Set.of(Status.CLAIMED, Status.RUNNING);

    public final WorkTypes types;
    public final Cordons cordons;
    public final WorkRetention retention;
    public final QueueRequests requests;

    private final Budget budget;
    private final WorkTable table;
    private final WorkIndex index;
    private final Dependencies dependencies;
    private final Submissions submissions;
    private final AttemptRecorder attempts;
    private final StoppingJobs stopping;

    private final RestingWorkers resting = new RestingWorkers();

    /** What the rules of stored logs work on. */
    public record Parts(WorkQueue queue, WorkTable table, AttemptRecorder attempts, Budget budget) {}

    /** @param released makes the rules that apply until an entry brings today's */
    public WorkQueue(Budget budget, Function<Parts, ResultRules> released) {
        this.budget = budget;
        this.table = new WorkTable(budget);
        this.index = table.index;
        this.dependencies = new Dependencies(table, table.space);
        this.submissions = new Submissions(table, dependencies);
        this.attempts = new AttemptRecorder(table, dependencies);
        this.stopping = new StoppingJobs(index.changedTypes);
        this.types = new WorkTypes(table, stopping);
        this.cordons = new Cordons(index);

        this.retention = new WorkRetention(table, stopping);
        this.requests = new QueueRequests(this, table, submissions, attempts, resting);
        table.beginWith(released.apply(new Parts(this, table, attempts, budget)));
    }

    /** The observer is called while an entry is applied. */
    public void observe(WorkObserver observer) {
        table.observer = observer;
    }

    public Answer add(List<NewWork> wanted, long now) {
        return new Answer.Added(submissions.add(wanted, now));
    }

    public Answer claim(Command.ClaimWork by, long now) {
        List<WorkItem> claimed = new ArrayList<>();
        int bytes = 0;
        while (claimed.size() < by.max() && !cordons.isCordoned(by.node())) {
            Optional<WorkItem> best = table.lanes.best(by, types::isOpen, index);
            bytes += best.map(item -> item.config().length + item.outcome().length)
                    .orElse(0);
            if (best.isEmpty() || (bytes > PAGE_BYTES && !claimed.isEmpty())) {
                break;
            }
            claimed.add(attempts.claim(best.get(), by.node(), by.leaseMillis(), now));
        }
        resting.claimed(by);
        return new Answer.Claimed(claimed, !claimed.isEmpty() && rules().kind() >= EntryKinds.SAFE_RESULTS);
    }

    /** About how much this claim would get, if all its items are like the first. */
    public long expectedBytes(Command.ClaimWork claim) {
        long first = table.lanes
                .best(claim, types::isOpen, index)
                .map(WorkItem::size)
                .orElse(0L);
        return Math.max(first, Math.min(first * Math.min(claim.max(), index.count(Status.PENDING)), PAGE_BYTES));
    }

    /** @throws Refused if a later item has taken the id */
    public void requireSame(Submission reported, Command report) {
        String id = reported.id();
        if (table.summary(id)
                .filter(item -> item.createdMillis() != reported.createdMillis())
                .isPresent()) {
            stopping.stopped(id, StoppingJobs.attemptEndedBy(report));
            throw new Refused(
                    Answer.Code.STALE_ATTEMPT,
                    "This attempt of work " + id + " is over: its item is gone, and the id was submitted again.",
                    Map.of("work_id", id));
        }
    }

    public Answer start(Command.StartWork by, long now) {
        WorkItem item = heldBy(by.id(), by.node(), by.attempt(), "started", Set.of(Status.CLAIMED), now);
        return new Answer.Work(attempts.start(item, now));
    }

    /** Under the rules of stored logs, refuses a report whose result has no room. */
    public void requireRoomFor(Command command, long now) {
        table.results().requireRoomFor(command, now);
    }

    public Answer complete(Command.CompleteWork by, long now) {
        stopping.stopped(by.id(), by.attempt());
        WorkItem item = heldBy(by.id(), by.node(), by.attempt(), "completed", Set.of(Status.RUNNING), now);
        if (!budget.makesRoom()) {
            budget.require(by.result().length);
        }
        return new Answer.Work(attempts.end(item, item.completed(by.result(), now), Outcome.COMPLETED, "", now));
    }

    public Answer fail(Command.FailWork by, long now) {
        stopping.stopped(by.id(), by.attempt());
        WorkItem item = heldBy(by.id(), by.node(), by.attempt(), "failed", HELD, now);
        if (!budget.makesRoom()) {
            budget.require(by.error().length);
        }
        boolean fits = table.space.fits(item, by.error().length - item.outcome().length);
        WorkItem whole = released(item, by, by.error(), now);
        WorkItem after = fits || whole.status().isFinished() ? whole : released(item, by, TOO_LARGE, now);
        // The leader reports a replaced host with this command.
        boolean isLost = Arrays.equals(by.error(), WorkErrors.quoted(lost(by.node())));
        Outcome outcome = isLost ? Outcome.NODE_LOST : Outcome.FAILED;
        return new Answer.Work(attempts.end(item, after, outcome, ErrorText.of(by.error()), now));
    }

    /** What the report of a failure makes of an item. */
    public static WorkItem released(WorkItem item, Command.FailWork by, byte[] error, long now) {
        return item.released(
                error,
                now,
                by.retry() && item.attempts() < item.maxAttempts(),
                by.pauseMillis().orElse(item.pauseMillis()));
    }

    /** Its claimant lives, and hears whether it is to stop. */
    public Answer heartbeat(Command.HeartbeatWork by, long now) {
        WorkItem item = heldBy(by.id(), by.node(), by.attempt(), "worked on", HELD, now);
        WorkItem beaten = table.put(beaten(item, by.progress(), now));
        // A restored claim may be past its timeout. Stored logs must give the negative time that they gave.
        long left = beaten.deadlineMillis() - now;
        return new Answer.Beat(
                beaten.id(),
                beaten.attempt(),
                beaten.lease().cancelled(),
                rules().archives() ? Math.max(0, left) : left);
    }

    private WorkItem beaten(WorkItem item, Optional<byte[]> reported, long now) {
        byte[] progress = reported.orElse(item.lease().progress());
        boolean fits = table.space.fits(item, progress.length - item.lease().progress().length);
        return item.beaten(fits ? progress : item.lease().progress(), now);
    }

    /** Its worker was told to stop. */
    public Answer interrupt(Command.InterruptWork by, long now) {
        stopping.stopped(by.id(), OptionalInt.of(by.attempt()));
        WorkItem item = heldBy(by.id(), by.node(), OptionalInt.of(by.attempt()), "given back", HELD, now);
        return new Answer.Work(attempts.interrupt(beaten(item, by.progress(), now), false, now));
    }

    Answer postpone(QueueCommands.Postpone by, long now) {
        OptionalInt attempt = OptionalInt.of(by.attempt());
        stopping.stopped(by.id(), attempt);
        WorkItem item = beaten(heldBy(by.id(), by.node(), attempt, "postponed", HELD, now), by.progress(), now);
        return new Answer.Work(attempts.postpone(item, by, now));
    }

    public Answer retry(String id, long now) {
        return dependencies.retry(id, now);
    }

    /** Ends what nobody holds; else its claimant is told with its next heartbeat. Once more changes nothing. */
    public Answer cancel(String id, long now) {
        WorkSummary found = table.presentSummary(id);
        if (found.status() == Status.COMPLETED || found.status() == Status.FAILED) {
            throw WorkErrors.wrongState(found, "cancelled");
        }
        WorkItem item = table.shown(found);
        return new Answer.Work(item.lease().cancelled() ? item : attempts.store(item.cancelled(now), now));
    }

    /** Nobody took the answer to the claim: it goes back at once, and the claim does not count. */
    public Answer giveBack(Command.ReturnWork by, long now) {
        WorkItem item =
                heldBy(by.id(), by.node(), OptionalInt.of(by.attempt()), "given back", Set.of(Status.CLAIMED), now);
        return new Answer.Work(attempts.undo(item, now));
    }

    /** @throws Refused where somebody holds it */
    public Answer delete(String id, long now) {
        WorkItem item = table.shown(table.presentSummary(id));
        remove(id, now);
        return new Answer.Work(item);
    }

    /** Deletes an item without reading it. */
    void remove(String id, long now) {
        WorkSummary item = table.presentSummary(id);
        if (item.status().isHeld()) {
            throw WorkErrors.wrongState(item, "deleted before it has ended");
        }
        if (item instanceof WorkItem pending && !item.status().isFinished()) {
            dependencies.settle(pending.failed(WorkErrors.quoted("deleted"), now), now);
        }
        table.remove(item);
        table.sweeps.noteDeleted(item, now);
    }

    /** Finds an item without reading the disk. */
    public Optional<WorkSummary> find(String id) {
        return table.summary(id);
    }

    public Optional<WorkItem> findUnfinished(String id) {
        return table.inHeap(id).filter(item -> !item.status().isFinished());
    }

    /**
     * Reads an item for the answer to an entry. Empty if its file is damaged.
     *
     * @param whole if false, only the start of the outcome is needed
     */
    public Optional<WorkItem> readForAnswer(WorkSummary summary, boolean whole) {
        return table.readForAnswer(summary, whole);
    }

    /** Finished items go there from now on. */
    public void use(Archive archive) {
        table.archive = archive;
    }

    public ArchivedResults archived() {
        return table.archived;
    }

    /** The ids of the items that changed last. */
    public RecentChanges changes() {
        return table.changedItems;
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
        return types.offered(wanted, Set.of());
    }

    /** How many items this claim could get. */
    public long pending(Command.ClaimWork claim) {
        return types.offered(claim.types(), claim.spared());
    }

    /** Ends claims that are overdue, lets begin what was to wait until now, and forgets what ended long ago. */
    public void advance(long now) {
        table.results().setTime(now);
        cordons.advance(now);
        for (Optional<WorkItem> due = index.overdue(now); due.isPresent(); due = index.overdue(now)) {
            WorkItem item = due.get();
            if (attempts.expire(item, now) && types.rule(item.type()).limit().isPresent()) {
                stopping.add(item, now);
            }
        }
        for (Optional<WorkItem> due = index.due(now); due.isPresent(); due = index.due(now)) {
            table.putReady(due.get().with(due.get().lease().withNotBeforeMillis(0)), now);
        }
        table.results().advance(now);
        stopping.advance(now);
        resting.advance(now);
        retention.advance(now);
    }

    /** Whether {@link #advance} would change or forget an item. */
    public boolean isDue(long now) {
        return index.nextDeadline().orElse(Long.MAX_VALUE) <= now
                || retention.nextDeadline().orElse(Long.MAX_VALUE) <= now
                || table.results().isDue(now);
    }

    /** Whether {@link #renew} would change an item. */
    public boolean expectsHeartbeats() {
        return index.held().stream().anyMatch(item -> item.heartbeatMillis() > 0);
    }

    /** Gives everybody who has to send heartbeats the whole time for the next one: while nobody led they could not. */
    public void renew(long since, long now) {
        table.sweeps.renewReaders(since, now);
        for (WorkItem item : index.held()) {
            if (item.heartbeatMillis() > 0) {
                table.put(item.beaten(item.lease().progress(), now));
            }
        }
    }

    /** The queue was off between these times. That is to cost no job an attempt, and no submitter a result. */
    public void resume(long since, long now) {
        if (rules().recordsHistory()) {
            Resumption.apply(table, cordons, since, now);
        }
    }

    /** Takes back what the nodes that are gone can no longer do. */
    public void release(Command.NodesGone gone, long now) {
        cordons.clear(gone.left());
        for (WorkItem item : index.held()) {
            String node = item.claimant().orElse("");
            if (gone.left().contains(node)) {
                attempts.interrupt(item, true, now);
            } else if (isLost(item, gone)) {
                attempts.lose(item, Outcome.NODE_LOST, lost(node), now);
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
        if (item.timeline().restored()) {
            return new Command.InterruptWork(item.id(), node, item.attempt(), Optional.empty());
        }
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
        return LongStream.concat(index.nextDeadline().stream(), stopping.nextDeadline().stream())
                .min();
    }

    /** The lowest version of a snapshot that can hold all work items. */
    public int version() {
        return table.version();
    }

    public void write(Encoder out, RowCodec<WorkItem> codec) throws IOException {
        out.number(submissions.sequence).many(table.items().values(), codec::write);
    }

    public TableReader rows(RowCodec<WorkItem> codec) {
        return new TableReader(in -> submissions.sequence = in.counter(), in -> table.put(codec.read(in)));
    }

    /** After a restore: no number comes a second time. */
    public void continueFrom(WorkQueue before) {
        cordons.continueFrom(before.cordons);
        submissions.sequence = Math.max(submissions.sequence, before.submissions.sequence);
        retention.continueFrom(before.retention);
        observe(before.table.observer);
    }

    /** This queue has come from a backup. Its claims are as old as that, so their workers get time to report. */
    public void restored(long now) {
        if (rules().recordsHistory()) {
            table.ended.noteRestore(now);
            index.held().forEach(item -> attempts.restore(item, now));
        }
    }

    /** The items in the heap. */
    public Collection<WorkItem> items() {
        return Collections.unmodifiableCollection(table.items().values());
    }

    public Rules rules() {
        return table.rules;
    }

    public int sweepCount() {
        return table.sweeps.all().size();
    }

    /** The number of types that have items. */
    public int typeCount() {
        return index.types().size();
    }

    /** Whether a work item was ever added. */
    public boolean wasUsed() {
        return submissions.sequence > 0;
    }

    public int size() {
        return table.items().size() + table.finished.size();
    }

    /** Work that was interrupted when its node left is held again if its worker turns out to be alive. */
    private WorkItem reportedBy(WorkItem item, String node, OptionalInt attempt, long now) {
        boolean resumes = item.isResumableBy(node)
                && attempt.orElse(item.attempt()) == item.attempt()
                && !cordons.isCordoned(node)
                && types.isOpen(item.type());
        return resumes ? AttemptRecorder.resumed(item, now) : item;
    }

    /** Returns the item that a report is about, or refuses the report. */
    public WorkItem heldBy(String id, String node, OptionalInt attempt, String what, Set<Status> from, long now) {
        WorkSummary item = table.presentSummary(id);
        if (item instanceof WorkItem inHeap) {
            item = AttemptRecorder.reported(reportedBy(inHeap, node, attempt, now), from.contains(Status.RUNNING));
        }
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
        return (WorkItem) item;
    }
}
