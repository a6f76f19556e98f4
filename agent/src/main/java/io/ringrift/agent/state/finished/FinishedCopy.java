package io.ringrift.agent.state.finished;

import io.ringrift.agent.state.model.WorkItem;
import java.util.IdentityHashMap;
import java.util.List;

/** The finished items of one moment, for a backup. Their rows stay readable while the state goes on to change. */
public final class FinishedCopy {
    private final ArchiveDisk disk;
    private final List<FinishedItem> items;
    private final IdentityHashMap<RowBatch, RowSource> sources = new IdentityHashMap<>();

    public FinishedCopy(FinishedIndex index, Archive archive) {
        this.disk = archive.disk();
        this.items = index.all();
        items.forEach(item -> sources.computeIfAbsent(item.batch(), RowBatch::source));
        keepFiles();
    }

    /** Call it regularly: nobody says when a client has stopped reading, so the files are kept only for a while. */
    public void keepFiles() {
        disk.keep(sources.values());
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
