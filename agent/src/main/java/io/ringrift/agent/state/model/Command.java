package io.ringrift.agent.state.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/** What can be asked of the replicated state. JSON documents are bytes here: nobody on the log looks into them. */
public sealed interface Command {

    /** Changes nothing, so that it may be answered from what was applied here, where that is good enough. */
    sealed interface Read extends Command {}

    /** A read that no release puts into the log. */
    sealed interface Overview extends Read
            permits WatchKeys,
                    GetNode,
                    ListNodes,
                    CountTypes,
                    QueueQuery,
                    RoomCommands.CountWaiting,
                    SweepCommands.Get,
                    SweepCommands.Search {}

    /** A change of the queue that needs {@link EntryKinds#SWEEPS}. */
    sealed interface QueueChange extends Command
            permits QueueCommands.Submit,
                    QueueCommands.Postpone,
                    QueueCommands.Evict,
                    QueueCommands.Bulk,
                    QueueCommands.Rest,
                    QueueCommands.Heard,
                    QueueCommands.Keep,
                    QueueCommands.Upgrade,
                    QueueCommands.Downgrade {}

    /** An overview of the queue that only a leader with {@link EntryKinds#SWEEPS} answers. */
    sealed interface QueueQuery extends Overview
            permits QueueCommands.Search,
                    QueueCommands.Count,
                    QueueCommands.ReadEnded,
                    QueueCommands.Explain,
                    QueueCommands.ReadAsWorker,
                    QueueCommands.ListOutside {}

    /** One of the {@link RoomCommands} that change the state. */
    sealed interface OnRoom extends Command
            permits RoomCommands.Limit,
                    RoomCommands.Forget,
                    RoomCommands.Withhold,
                    RoomCommands.RestoreFinished,
                    RoomCommands.SupplyRow {}

    /** One of the {@link SweepCommands}. */
    sealed interface OnSweeps extends Command
            permits SweepCommands.Submit, SweepCommands.Heartbeat, SweepCommands.Get, SweepCommands.Search {}

    // ---------------------------------------------------------------- key-value

    /** @param ifVersion the version that the key must have; 0: it must not exist */
    record PutKey(String key, byte[] value, OptionalLong ifVersion) implements Command {}

    /** @param ifVersion the version that the key must have */
    record DeleteKey(String key, OptionalLong ifVersion) implements Command {}

    record GetKey(String key) implements Read {}

    /** @param after the last key of the page before; keys come in the order of their UTF-16 code units */
    record ListKeys(String prefix, Optional<String> after, int limit) implements Read {}

    /**
     * Asks which keys changed after a cursor.
     *
     * @param exact whether {@code prefix} is a whole key
     * @param after empty: asks only for the present cursor
     */
    record WatchKeys(String prefix, boolean exact, Optional<KeyCursor> after, int limit) implements Overview {
        public WatchKeys from(KeyCursor cursor) {
            return new WatchKeys(prefix, exact, Optional.of(cursor), limit);
        }
    }

    // ---------------------------------------------------------------- work

    /** All of them or none. */
    record AddWork(List<NewWork> items) implements Command {}

    /** @param id empty: one is made up */
    record NewWork(
            Optional<String> id,
            String type,
            byte[] config,
            int priority,
            int maxAttempts,
            long timeoutMillis,
            Terms terms) {
        public NewWork(
                Optional<String> id, String type, byte[] config, int priority, int maxAttempts, long timeoutMillis) {
            this(id, type, config, priority, maxAttempts, timeoutMillis, Terms.NONE);
        }

        public NewWork submittedBy(String token) {
            return new NewWork(id, type, config, priority, maxAttempts, timeoutMillis, terms.submittedBy(token));
        }
    }

    /**
     * What may be agreed for a piece of work.
     *
     * @param heartbeatMillis how long a claim lasts after each claim, start or heartbeat; 0: as long as its time-out
     * @param notBeforeMillis when it can be claimed, in milliseconds since 1970; 0: at once
     * @param retryMillis the pause before the second attempt, doubled with every further one; 0: none
     * @param dependsOn the ids of the work that has to be completed first
     * @param keepsInputs whether the results of that work are kept until this work has ended
     * @param holdMillis how long after its end it waits to be acknowledged; 0: not at all
     * @param untilRead the hold is a default one, which covers only results that are worth waiting for
     * @param submitter the name of the limited token that submits it; empty for the cluster's credential
     */
    @RecordBuilder
    record Terms(
            long heartbeatMillis,
            long notBeforeMillis,
            long retryMillis,
            List<String> dependsOn,
            boolean keepsInputs,
            long holdMillis,
            String submitter,
            boolean untilRead) {
        public static final Terms NONE = new Terms(0, 0, 0, List.of());

        public Terms(long heartbeatMillis, long notBeforeMillis, long retryMillis, List<String> dependsOn) {
            this(heartbeatMillis, notBeforeMillis, retryMillis, dependsOn, false);
        }

        public Terms(
                long heartbeatMillis,
                long notBeforeMillis,
                long retryMillis,
                List<String> dependsOn,
                boolean keepsInputs) {
            this(heartbeatMillis, notBeforeMillis, retryMillis, dependsOn, keepsInputs, 0);
        }

        public Terms(
                long heartbeatMillis,
                long notBeforeMillis,
                long retryMillis,
                List<String> dependsOn,
                boolean keepsInputs,
                long holdMillis) {
            this(heartbeatMillis, notBeforeMillis, retryMillis, dependsOn, keepsInputs, holdMillis, "", false);
        }

        Terms submittedBy(String token) {
            return CommandTermsBuilder.builder(this).submitter(token).build();
        }

        boolean isNone() {
            return equals(NONE);
        }
    }

    /**
     * @param types empty: whatever there is
     * @param max as many at most; fewer where they are large
     * @param spared the types of which it takes no item for its last attempt, and new items before repeated ones
     * @param leaseMillis the lease of the limited token that claims; 0 for the cluster's credential
     */
    record ClaimWork(String node, Set<String> types, int max, Set<String> spared, long leaseMillis) implements Command {
        public ClaimWork(String node, Set<String> types, int max, Set<String> spared) {
            this(node, types, max, spared, 0);
        }

        public ClaimWork(String node, Set<String> types, int max) {
            this(node, types, max, Set.of());
        }
    }

    /** @param attempt of a claim, here and below: refused where that is over, though the same node may hold the work again */
    record StartWork(String id, String node, OptionalInt attempt) implements Command {
        public StartWork(String id, String node) {
            this(id, node, OptionalInt.empty());
        }
    }

    record CompleteWork(String id, String node, OptionalInt attempt, byte[] result) implements Command {
        public CompleteWork(String id, String node, byte[] result) {
            this(id, node, OptionalInt.empty(), result);
        }
    }

    /**
     * @param retry false: for good
     * @param pauseMillis before the next attempt; empty: as was agreed
     */
    record FailWork(String id, String node, OptionalInt attempt, byte[] error, boolean retry, OptionalLong pauseMillis)
            implements Command {
        public FailWork(String id, String node, byte[] error) {
            this(id, node, OptionalInt.empty(), error, true, OptionalLong.empty());
        }
    }

    /** @param progress empty: as it was */
    record HeartbeatWork(String id, String node, OptionalInt attempt, Optional<byte[]> progress) implements Command {}

    record CancelWork(String id) implements Command {}

    /** Nobody took the answer to a claim. */
    record ReturnWork(String id, String node, int attempt) implements Command {}

    /** Gives back work whose worker was told to stop; this costs no attempt. Without progress the last one stays. */
    record InterruptWork(String id, String node, int attempt, Optional<byte[]> progress) implements Command {}

    /** Makes failed or cancelled work pending again, with the work that failed because of it. */
    record RetryWork(String id) implements Command {}

    /** What nobody holds. */
    record DeleteWork(String id) implements Command {}

    record GetWork(String id) implements Read {}

    /** @param after the last id of the page before */
    record ListWork(
            Optional<WorkItem.Status> status,
            Optional<String> node,
            Optional<String> type,
            Optional<String> after,
            int limit)
            implements Read {
        public ListWork(Optional<WorkItem.Status> status, Optional<String> node, Optional<String> after, int limit) {
            this(status, node, Optional.empty(), after, limit);
        }
    }

    record CountWork() implements Read {}

    // ---------------------------------------------------------------- nodes and work types

    /** With {@code ifIdle} it is refused if the node holds work. */
    record CordonNode(String node, String owner, Optional<String> reason, OptionalLong ttlMillis, boolean ifIdle)
            implements Command {}

    /** Without an owner it removes all cordons of the node. */
    record UncordonNode(String node, Optional<String> owner) implements Command {}

    record GetNode(String node) implements Overview {}

    /** Lists the nodes that hold work or are cordoned. */
    record ListNodes() implements Overview {}

    /** Without a limit it removes the present one. */
    record LimitType(String type, OptionalLong limit) implements Command {}

    record PauseType(String type, boolean paused) implements Command {}

    /** Counts these types or, if none is named, those with the most unfinished work. */
    record CountTypes(Set<String> types) implements Overview {}

    // ---------------------------------------------------------------- jobs

    record AssignJob(String id, String node, byte[] details) implements Command {}

    /** @param node who says so; empty: whoever it was given to */
    record StartJob(String id, Optional<String> node) implements Command {}

    record EndJob(String id, Optional<String> node, boolean success, byte[] outcome) implements Command {}

    /** What is finished. */
    record DeleteJob(String id) implements Command {}

    /** @param after the last id of the page before */
    record ListJobs(Optional<String> node, Optional<String> after, int limit) implements Read {}

    // ---------------------------------------------------------------- locks

    /** @param holder tells apart who asks in the name of one owner; empty: whoever does */
    record AcquireLock(String name, String owner, Optional<String> holder, long ttlMillis) implements Command {
        public AcquireLock(String name, String owner, long ttlMillis) {
            this(name, owner, Optional.empty(), ttlMillis);
        }
    }

    record RenewLock(String name, String owner, long token) implements Command {}

    record ReleaseLock(String name, String owner, long token) implements Command {}

    record GetLock(String name) implements Read {}

    // ---------------------------------------------------------------- housekeeping, by the leader

    /** Nothing but the time that comes with its entry: what is overdue ends. */
    record Tick() implements Command {}

    /** Who is FAILED or LEFT, all of them: what they hold goes back to pending. */
    record NodesDown(Set<String> nodes) implements Command {}

    /**
     * Like {@link NodesDown}, but it tells apart how the nodes went.
     *
     * @param left those that left in good order: their work is interrupted, and their cordons end
     * @param restarting those whose host still answers: they keep the work that has a heartbeat
     */
    record NodesGone(Set<String> nodes, Set<String> left, Set<String> restarting) implements Command {}

    /** Changes nothing. Once it is in the log, a voter that is away is taken to read its kind. */
    record AdoptCordons() implements Command {}

    /** Drops what voters cannot read whose newest kind of entry is this one. */
    record DowngradeTo(int kind) implements Command {}

    /** How much the state may hold from now on, in bytes: what the voter with the least memory can. */
    record LimitState(long bytes) implements Command {}

    /** One piece of a backup, in order; the last one replaces keys, work, jobs and locks. */
    sealed interface RestorePiece extends Command {
        long id();

        int piece();

        boolean last();

        byte[] content();
    }

    /** A piece of a backup that every version takes. */
    record Restore(long id, int piece, boolean last, byte[] content) implements RestorePiece {}

    /** What ends a restore that is under way, and is refused itself. */
    static Command endOfRestore() {
        return new Restore(0, 0, true, new byte[0]);
    }

    /** The same of a backup that is larger than {@link Restore} takes. */
    record RestoreLarge(long id, int piece, boolean last, byte[] content) implements RestorePiece {}

    /** The same of any backup that the voters have memory for, and of what came with leases. */
    record RestoreAny(long id, int piece, boolean last, byte[] content) implements RestorePiece {}

    /** Like {@link RestoreAny}, for a backup in {@link Formats#CORDONS}. */
    record RestoreVersion3(long id, int piece, boolean last, byte[] content) implements RestorePiece {}

    /** Like {@link RestoreAny}, for a backup in {@link Formats#SWEEPS} or any later version. */
    record RestoreVersioned(int version, long id, int piece, boolean last, byte[] content) implements RestorePiece {}
}
