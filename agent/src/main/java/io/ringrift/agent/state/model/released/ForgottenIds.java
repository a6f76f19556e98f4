package io.ringrift.agent.state.model.released;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.model.QueueCommands.Filter;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.model.WorkSummary;
import io.ringrift.agent.state.timeline.EndCursor;
import java.io.IOException;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * A bounded summary of the items that were forgotten. Ids that differ only in their last four digits form a block, with
 * one bit for each id, so a sweep of 200,000 items takes 50 KB. If there are too many blocks, the least recent one is
 * dropped, and from then on any id may have been forgotten.
 */
public final class ForgottenIds {
    private static final int MAX_BLOCKS = 256;
    private static final int DIGITS = 4;
    private static final int MAX_BITMAP_BYTES = 2_500;

    /** By the start that their ids share, least recently changed first. */
    private final SequencedMap<String, Block> blocks = new LinkedHashMap<>();

    private long droppedEndNumber;
    private long droppedCounter;

    /**
     * @param type empty if the items had several types
     * @param endNumber the highest one of its forgotten items
     * @param counter the value of the end counter when its latest item was forgotten
     * @param completed the items that were completed, and forgotten only for lack of space
     */
    private record Block(String start, String type, long endNumber, long counter, long millis, BitSet completed) {
        boolean mayMatch(Filter filter) {
            return (start.startsWith(filter.prefix()) || start.equals(startOf(filter.prefix(), start)))
                    && (type.isEmpty() || filter.type().orElse(type).equals(type));
        }

        /** Returns {@code start} if the prefix ends among the digits that follow it. */
        private static String startOf(String prefix, String start) {
            boolean inDigits = prefix.startsWith(start)
                    && UncollectedResults.sweep(prefix).length() <= start.length()
                    && prefix.length() - start.length() <= DIGITS;
            return inDigits ? start : prefix;
        }
    }

    /** @param keepMillis how long a completed item would have stayed */
    public void add(WorkSummary item, long counter, long keepMillis, long now) {
        String start = start(item.id());
        Block before = blocks.remove(start);
        boolean current = before != null && now < before.millis() + keepMillis;
        BitSet completed = current ? before.completed() : new BitSet();
        if (item.status() == Status.COMPLETED && now < item.changedMillis() + keepMillis) {
            completed.set(bit(item.id(), start));
        }
        String type = before == null || before.type().equals(item.type()) ? item.type() : "";
        long endNumber = Math.max(item.endNumber(), before == null ? 0 : before.endNumber());
        put(new Block(start, type, endNumber, counter, now, completed));
    }

    public boolean mayContain(String id) {
        return droppedCounter > 0 || blocks.containsKey(start(id));
    }

    /** Whether this item was completed and would still be there if there had been space. */
    public boolean wasCompleted(String id, long keepMillis, long now) {
        Block block = blocks.get(start(id));
        return block != null
                && now < block.millis() + keepMillis
                && block.completed().get(bit(id, block.start()));
    }

    /** Whether a matching item beyond this cursor may have been forgotten since the cursor was issued. */
    public boolean wasMissed(Filter filter, EndCursor cursor) {
        return (droppedCounter > cursor.issued() && droppedEndNumber > cursor.position())
                || blocks.sequencedValues().reversed().stream()
                        .takeWhile(block -> block.counter() > cursor.issued())
                        .anyMatch(block -> block.endNumber() > cursor.position() && block.mayMatch(filter));
    }

    /** The id was added again or deleted, so it no longer counts as completed. */
    public void clear(String id) {
        Block block = blocks.isEmpty() ? null : blocks.get(start(id));
        if (block != null) {
            block.completed().clear(bit(id, block.start()));
        }
    }

    /** Clears every block that may hold a matching id. At worst, a repeated submission runs an item again. */
    public void clear(Filter filter) {
        blocks.values().stream()
                .filter(block -> block.mayMatch(filter))
                .forEach(block -> block.completed().clear());
    }

    public void reset() {
        blocks.clear();
        droppedEndNumber = 0;
        droppedCounter = 0;
    }

    /** The rows are encoded at once, because their bitmaps change while a snapshot is written. */
    public void write(Encoder out) throws IOException {
        List<byte[]> rows = blocks.values().stream()
                .map(block -> Encoder.bytes(to -> to.text(block.start())
                        .text(block.type())
                        .number(block.endNumber())
                        .number(block.counter())
                        .number(block.millis())
                        .bytes(block.completed().toByteArray())))
                .toList();
        out.number(droppedEndNumber).number(droppedCounter).many(rows, Encoder::encoded);
    }

    public void readHead(Decoder in) throws IOException {
        droppedEndNumber = in.number();
        droppedCounter = in.number();
    }

    public void readRow(Decoder in) throws IOException {
        Block block =
                new Block(in.text(), in.text(), in.number(), in.number(), in.number(), BitSet.valueOf(in.bytes()));
        if (block.completed().length() > MAX_BITMAP_BYTES * Byte.SIZE) {
            throw Decoder.malformed("a bitmap of more than " + MAX_BITMAP_BYTES + " bytes");
        }
        put(block);
    }

    private void put(Block block) {
        blocks.put(block.start(), block);
        if (blocks.size() > MAX_BLOCKS) {
            Block dropped = blocks.pollFirstEntry().getValue();
            droppedEndNumber = Math.max(droppedEndNumber, dropped.endNumber());
            droppedCounter = Math.max(droppedCounter, dropped.counter());
        }
    }

    private static String start(String id) {
        return id.substring(0, Math.max(UncollectedResults.sweep(id).length(), id.length() - DIGITS));
    }

    /** The leading 1 tells "7" from "007". */
    private static int bit(String id, String start) {
        return Integer.parseInt("1" + id.substring(start.length()));
    }
}
