package io.ringrift.agent.state.model;

import io.ringrift.agent.state.model.Command.QueueChange;
import io.ringrift.agent.state.model.Command.QueueQuery;
import io.ringrift.agent.state.timeline.EndCursor;
import io.ringrift.agent.state.timeline.Retention;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The commands on the work queue that came with {@link EntryKinds#SWEEPS}. */
public final class QueueCommands {
    private QueueCommands() {}

    /**
     * The work items that a limited token may reach.
     *
     * @param types empty for all types
     * @param submitter empty for the items of all submitters
     */
    public record Scope(Set<String> types, Optional<String> submitter) {
        public static final Scope ALL = new Scope(Set.of(), Optional.empty());

        /** What a submission may change. Without a limited token it names no submitter, and may change everything. */
        public static Scope ofSubmitter(String submitter) {
            return submitter.isEmpty() ? ALL : new Scope(Set.of(), Optional.of(submitter));
        }

        public boolean contains(WorkSummary item) {
            return contains(item.type(), item.submitter());
        }

        public boolean contains(Sweep sweep) {
            return contains(sweep.type(), sweep.submitter());
        }

        private boolean contains(String type, String submittedBy) {
            return hasType(type) && submitter.orElse(submittedBy).equals(submittedBy);
        }

        public boolean hasType(String type) {
            return types.isEmpty() || types.contains(type);
        }
    }

    /** Selects the work items that meet all conditions. An empty prefix matches every id. */
    public record Filter(
            String prefix,
            Optional<String> type,
            Optional<WorkItem.Status> status,
            Optional<String> node,
            Scope scope,
            Optional<String> sweep) {
        public Filter(
                String prefix,
                Optional<String> type,
                Optional<WorkItem.Status> status,
                Optional<String> node,
                Scope scope) {
            this(prefix, type, status, node, scope, Optional.empty());
        }

        public Filter(String prefix, Optional<String> type, Optional<WorkItem.Status> status, Optional<String> node) {
            this(prefix, type, status, node, Scope.ALL);
        }

        public Filter within(Scope other) {
            return new Filter(prefix, type, status, node, other, sweep);
        }

        /** It gets the sweep's prefix too, which narrows the ids that are examined. */
        public Filter ofSweep(String name) {
            return new Filter(Sweep.idPrefix(name), type, status, node, scope, Optional.of(name));
        }

        public static Filter of(String prefix) {
            return new Filter(prefix, Optional.empty(), Optional.empty(), Optional.empty());
        }

        public boolean matches(WorkSummary item) {
            return item.id().startsWith(prefix)
                    && (type.isEmpty() || type.get().equals(item.type()))
                    && (status.isEmpty() || status.get() == item.status())
                    && (node.isEmpty() || node.equals(item.claimant()))
                    && (sweep.isEmpty() || sweep.get().equals(item.sweep()))
                    && scope.contains(item);
        }
    }

    /**
     * Adds the items whose ids do not exist yet.
     *
     * @param skipsForgotten whether an item that was completed and forgotten early counts as existing
     */
    public record Submit(List<Command.NewWork> items, boolean skipsForgotten) implements QueueChange {}

    /** Gives a held item back until later, at no cost in attempts. */
    public record Postpone(
            String id, String node, int attempt, long delayMillis, String reason, Optional<byte[]> progress)
            implements QueueChange {}

    /** The node's pod was evicted for its own limits. This concerns its attempts between the two times. */
    public record Evict(String node, String reason, long sinceMillis, long untilMillis) implements QueueChange {}

    /** The log stores the ordinals, so new constants go to the end. */
    public enum Action {
        CANCEL,
        RETRY,
        DELETE,
        ACKNOWLEDGE,
        /** Only stored logs have it. It gave these items room before the others. */
        AWAIT
    }

    /**
     * Applies an action to a bounded number of items.
     *
     * @param ids if empty, the filter selects the items
     * @param after the id at which the previous request stopped
     */
    public record Bulk(Action action, List<String> ids, Filter filter, Optional<String> after) implements QueueChange {}

    /** A worker holds back after failures: it takes no item of the resting types, and no last attempt of the spared. */
    public record Rest(String node, Set<String> resting, Set<String> spared) implements QueueChange {}

    /** A worker with a limited token has sent a request. */
    public record Heard(String node) implements QueueChange {}

    public record Keep(Retention retention) implements QueueChange {}

    /** Does nothing but put an entry of this kind into the log, which switches to its rules. */
    public record Upgrade() implements QueueChange {}

    /** Returns to the rules and the snapshot format of {@link EntryKinds#CORDONS}. Only stored logs have it. */
    public record Downgrade() implements QueueChange {}

    /** @param after the {@code next} of the previous page */
    public record Search(Filter filter, boolean newestFirst, boolean brief, Optional<String> after, int limit)
            implements QueueQuery {}

    public record Count(Filter filter) implements QueueQuery {}

    /** Reads the items that ended after a cursor. */
    public record ReadEnded(Filter filter, boolean brief, EndCursor after, int limit) implements QueueQuery {
        public ReadEnded from(EndCursor cursor) {
            return new ReadEnded(filter, brief, cursor, limit);
        }
    }

    /** Reads an item if a node with this prefix claimed it last, or holds an item that has it as an input. */
    public record ReadAsWorker(String id, String nodePrefix) implements QueueQuery {}

    /** Lists the workers with a limited token that hold work or were heard recently. */
    public record ListOutside() implements QueueQuery {}

    /** Asks why these pending items are not claimed, as far as the counts of their types do not show it. */
    public record Explain(List<String> ids) implements QueueQuery {}
}
