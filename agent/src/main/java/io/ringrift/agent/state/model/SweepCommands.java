package io.ringrift.agent.state.model;

import io.ringrift.agent.state.model.QueueCommands.Scope;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.OptionalLong;

/** The commands on the records of sweeps, and their answers. */
public final class SweepCommands {
    private SweepCommands() {}

    public record Item(long number, byte[] config) {}

    /**
     * Adds the items that the sweep lacks, and its record if there is none. A refusal changes nothing.
     *
     * @param template all that the items share
     * @param digest stored if the request adds a new number
     * @param reading whether the sender collects the results now
     * @param skipsForgotten whether an item that was completed and forgotten counts as existing
     * @param dryRun only compares
     */
    @RecordBuilder
    public record Submit(
            String name,
            Command.NewWork template,
            List<Item> items,
            OptionalLong size,
            String digest,
            boolean reading,
            boolean skipsForgotten,
            boolean dryRun,
            SweepLimits limits)
            implements Command.OnSweeps, SweepCommandsSubmitBuilder.With {}

    /** Somebody collects the results now. */
    public record Heartbeat(String name, Scope scope) implements Command.OnSweeps {}

    public record Get(String name, Scope scope) implements Command.OnSweeps, Command.Overview {}

    /** Lists the sweeps that may have an item id with this prefix, newest first. */
    public record Search(String prefix, Scope scope, int limit) implements Command.OnSweeps, Command.Overview {}

    /**
     * A record, with the counts of the items that are there.
     *
     * @param byStatus in the order of {@link WorkItem.Status}
     * @param held the ended items that wait to be acknowledged
     * @param pinnedBytes the part of {@code bytes} that cannot be forgotten
     * @param behind whether its held results fill its share
     */
    public record Progress(
            Sweep sweep, List<Long> byStatus, long held, long bytes, long pinnedBytes, boolean reading, boolean behind)
            implements Answer.SweepAnswer {
        @SuppressWarnings("EnumOrdinal")
        public long count(WorkItem.Status status) {
            return byStatus.get(status.ordinal());
        }

        public long submitted() {
            return byStatus.stream().mapToLong(Long::longValue).sum()
                    + sweep.gone().total();
        }
    }

    public record Submitted(Progress progress, List<QueueAnswers.Receipt> receipts) implements Answer.SweepAnswer {}

    /** @param more how many were left out */
    public record Found(List<Progress> sweeps, long more) implements Answer.SweepAnswer {}
}
