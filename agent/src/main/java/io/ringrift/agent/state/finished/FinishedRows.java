package io.ringrift.agent.state.finished;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.model.tagged.RowSchemas;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Stores finished items in a snapshot: each as a whole row, or as its index entry with the number of its file. */
public final class FinishedRows {
    private static final Status[] STATUSES = Status.values();

    private final Archive archive;
    private final Map<Long, RowBatch> batches = new HashMap<>();

    /** An instance reads one snapshot. */
    public FinishedRows(Archive archive) {
        this.archive = archive;
    }

    /** Writes the whole row. Voters with the same state write the same bytes. */
    public static void writeWhole(Encoder out, FinishedItem item) throws IOException {
        RowSchemas.ITEM.codec().write(out.flag(false), Prepared.item(item, true).get());
    }

    /** The item's row must be in a file by now. */
    public static void writeEntry(Encoder out, FinishedItem item) throws IOException {
        out.flag(true)
                .text(item.id())
                .text(item.type())
                .constant(item.status())
                .text(item.node())
                .text(item.sweep())
                .text(item.submitter())
                .number(item.sequence())
                .number(item.createdMillis())
                .number(item.changedMillis())
                .number(item.endNumber())
                .number(item.attempt())
                .number(item.holdMillis())
                .flag(item.heldByDefault())
                .number(item.bytes())
                .number(item.configChecksum())
                .flag(item.mayHaveBeenEvicted())
                .texts(item.dependsOn())
                .number(item.batch().source().file().orElseThrow())
                .number(item.key());
    }

    public FinishedItem read(Decoder in) throws IOException {
        if (!in.flag()) {
            return archive.add(RowSchemas.ITEM.codec().read(in));
        }
        FinishedItem item = new FinishedItem(
                in.text(),
                in.text().intern(),
                in.constant(STATUSES),
                in.text().intern(),
                in.text().intern(),
                in.text().intern(),
                in.number(),
                in.number(),
                in.number(),
                in.number(),
                in.number(Integer.MAX_VALUE),
                in.number(),
                in.flag(),
                in.number(Integer.MAX_VALUE),
                in.number(),
                in.flag(),
                List.copyOf(in.texts()),
                batch(in.number()),
                in.number());
        archive.reserve(item.key());
        return item;
    }

    private RowBatch batch(long file) throws IOException {
        RowBatch batch = batches.get(file);
        if (batch == null) {
            batch = new RowBatch(archive.disk().open(file));
            batches.put(file, batch);
        }
        return batch;
    }
}
