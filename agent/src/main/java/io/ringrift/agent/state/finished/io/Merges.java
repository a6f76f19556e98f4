package io.ringrift.agent.state.finished.io;

import io.ringrift.agent.state.finished.Archive;
import io.ringrift.agent.state.finished.FinishedItem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Chooses the files whose rows are copied into new ones, so that forgotten rows and small files do not add up. */
final class Merges {
    /** Bounds what one snapshot writes for this. It is more than the log between two snapshots usually adds. */
    private static final long MAX_BYTES = 16L << 20;

    private static final long SMALL_FILE = Archive.BATCH_BYTES / 8;

    /** Every snapshot leaves a small file, and a few of those do no harm. */
    private static final int MAX_SMALL_FILES = 4;

    private Merges() {}

    /** The rows that a file still has to hold. */
    record Live(ArchiveFile file, List<FinishedItem> items, long bytes, long fileBytes) {
        static Live of(ArchiveFile file, List<FinishedItem> items) {
            return new Live(
                    file, items, items.stream().mapToLong(FinishedItem::size).sum(), file.size());
        }

        boolean isWhole() {
            return items.stream().noneMatch(FinishedItem::isLost);
        }

        boolean isSparse() {
            return bytes < fileBytes / 2;
        }
    }

    /** Returns the items of each new file. */
    static List<List<FinishedItem>> choose(List<Live> files) {
        List<Live> candidates = files.stream()
                .filter(live -> live.isWhole() && (live.isSparse() || live.fileBytes() < SMALL_FILE))
                .sorted(Comparator.comparingLong(Live::bytes))
                .toList();
        List<List<FinishedItem>> merged = new ArrayList<>();
        if (candidates.size() <= MAX_SMALL_FILES && candidates.stream().noneMatch(Live::isSparse)) {
            return merged;
        }
        long total = 0;
        for (Live live : candidates) {
            if (total >= MAX_BYTES) {
                break;
            }
            if (total >= merged.size() * Archive.BATCH_BYTES) {
                merged.add(new ArrayList<>());
            }
            merged.getLast().addAll(live.items());
            total += live.bytes();
        }
        return merged;
    }
}
