package io.ringrift.agent.state.finished;

import io.ringrift.agent.state.codec.Checksums;
import io.ringrift.agent.state.model.Sweep;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.model.WorkLease;
import io.ringrift.agent.state.model.WorkSummary;
import io.ringrift.agent.state.timeline.Reading;
import io.ringrift.agent.state.timeline.Timeline;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * What the heap keeps of a finished item: enough for every search, and for all that ordinary commands need to know.
 * Its sweep and its hold replace those in the row, so a change of them writes nothing.
 *
 * @param node its last claimant; empty if it had none
 * @param heldByDefault whether a retry renews its hold
 * @param mayHaveBeenEvicted whether the report of an eviction could concern its history
 * @param batch where this voter has the row
 * @param key names the row at this voter
 */
@RecordBuilder
public record FinishedItem(
        String id,
        String type,
        Status status,
        String node,
        String sweep,
        String submitter,
        long sequence,
        long createdMillis,
        long changedMillis,
        long endNumber,
        int attempt,
        long holdMillis,
        boolean heldByDefault,
        int bytes,
        long configChecksum,
        boolean mayHaveBeenEvicted,
        List<String> dependsOn,
        RowBatch batch,
        long key)
        implements WorkSummary, FinishedItemBuilder.With {

    /** This record, the objects of its id, and its places in the sorted sets. */
    private static final int INDEX_BYTES = 184;

    /** The id of a dependency, and its place in the index of failed dependants. */
    private static final int DEPENDENCY_BYTES = 100;

    static FinishedItem of(WorkItem item, RowBatch batch, long key) {
        // Many items share these texts, and each has come with a copy of its own.
        return new FinishedItem(
                item.id(),
                item.type().intern(),
                item.status(),
                item.claimant().orElse("").intern(),
                item.sweep().intern(),
                item.submitter().intern(),
                item.sequence(),
                item.createdMillis(),
                item.changedMillis(),
                item.endNumber(),
                item.attempt(),
                item.holdMillis(),
                item.timeline().reading().isByDefault(),
                Math.toIntExact(item.storedBytes()),
                Checksums.of(item.config()),
                item.timeline().attempts().stream()
                        .anyMatch(past -> past.outcome().mayBeEviction()),
                List.copyOf(item.dependsOn()),
                batch,
                key);
    }

    /** The heap that the index takes for such an item, estimated. */
    public static long indexBytes(WorkSummary item) {
        long bytes = INDEX_BYTES + textBytes(item.id());
        for (String id : item.dependsOn()) {
            bytes += DEPENDENCY_BYTES + textBytes(id);
        }
        return bytes;
    }

    private static long textBytes(String text) {
        for (int at = 0; at < text.length(); at++) {
            if (text.charAt(at) > 0xFF) {
                return 2L * text.length();
            }
        }
        return text.length();
    }

    WorkItem read(RowSource source, boolean whole) {
        WorkItem row;
        try {
            row = source.read(key, whole);
        } catch (UnreadableRowException unreadable) {
            throw new UnreadableRowException(
                    "Work " + id + " cannot be read: " + unreadable.getMessage(), unreadable.isTemporary());
        }
        WorkItem held = row.with(row.timeline().withHoldMillis(holdMillis));
        WorkItem current = heldByDefault ? held : held.with(Reading.NONE);
        return current.withSweep(sweep).withNumber(number());
    }

    /** Whether this is the item's present row, and not one of an earlier end or from before an eviction was noted. */
    public boolean hasRow(WorkItem row) {
        return row.endNumber() == endNumber
                && row.sequence() == sequence
                && row.id().equals(id)
                && row.storedBytes() == bytes;
    }

    /** Whether this voter is known to lack the row. */
    public boolean isLost() {
        return batch.source().lacks(key);
    }

    /** What the index knows of the item, for an answer that has to do without its row. Its documents are empty. */
    public WorkItem withoutRow() {

        return WorkItem.blank()
                .id(id)
                .type(type)
                .status(status)
                .claimant(claimant())
                .sweep(sweep)
                .number(number())
                .sequence(sequence)
                .createdMillis(createdMillis)
                .changedMillis(changedMillis)
                .attempts(attempt)
                .maxAttempts(Math.max(1, attempt))
                .config("{}".getBytes(StandardCharsets.US_ASCII))
                .outcome("null".getBytes(StandardCharsets.US_ASCII))
                .lease(WorkLease.NONE.withCancelled(status == Status.CANCELLED))
                .timeline(Timeline.NONE.withSubmitter(submitter).withEndNumber(endNumber))
                .build();
    }

    @Override
    public Optional<String> claimant() {
        return node.isEmpty() ? Optional.empty() : Optional.of(node);
    }

    @Override
    public long number() {
        return isOfSweep() ? Long.parseLong(id.substring(Sweep.idPrefix(sweep).length())) : 0;
    }

    @Override
    public long size() {
        return bytes;
    }

    @Override
    public long documentBytes() {
        return bytes;
    }

    @Override
    public boolean hasConfig(byte[] other) {
        return configChecksum == Checksums.of(other);
    }
}
