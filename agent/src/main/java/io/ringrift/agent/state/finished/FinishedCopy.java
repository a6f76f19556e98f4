package io.ringrift.agent.state.finished;

import io.ringrift.agent.state.model.WorkItem;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The finished items of one moment, for a backup. Their rows stay readable while the state goes on to change. */
public final class FinishedCopy {
    private final ArchiveDisk disk;
    private final List<FinishedItem> items;
    private final List<FinishedItem> lost;
    private final IdentityHashMap<RowBatch, RowSource> sources = new IdentityHashMap<>();

    public FinishedCopy(FinishedIndex index, Archive archive) {
        this.disk = archive.disk();
        Map<Boolean, List<FinishedItem>> byLoss =
                index.all().stream().collect(Collectors.partitioningBy(FinishedItem::isLost));
        this.items = byLoss.get(false);
        this.lost = byLoss.get(true);
        items.forEach(item -> sources.computeIfAbsent(item.batch(), RowBatch::source));
        keepFiles();
    }

    /** Call it regularly: nobody says when a client has stopped reading, so the files are kept only for a while. */
    public void keepFiles() {
        disk.keep(sources.values());
    }

    /** The items that are left out, because this voter cannot read them. */
    public List<FinishedItem> lost() {
        return lost;
    }

    public int size() {
        return items.size();
    }

    public Usage usage() {
        return items.stream().map(Usage::of).reduce(Usage.NONE, Usage::plus);
    }

    /** Reads the item at this place in the order of their ends. */
    public WorkItem read(int position) {
        FinishedItem item = items.get(position);
        return item.read(sources.get(item.batch()), true);
    }
}
