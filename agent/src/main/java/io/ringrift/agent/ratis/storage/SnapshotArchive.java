package io.ringrift.agent.ratis.storage;

import io.ringrift.agent.state.finished.io.ArchiveFile;
import io.ringrift.agent.state.finished.io.ArchiveFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;

/** Knows which files of finished work each snapshot needs, and who is being sent one. Thread-safe. */
public final class SnapshotArchive {
    /** After the last part of a snapshot, its receiver gets this long to fetch the log behind it. */
    private static final Duration CATCHING_UP = Duration.ofSeconds(30);

    private final ArchiveFiles files;
    private final NavigableMap<Long, Set<ArchiveFile>> byIndex = new ConcurrentSkipListMap<>();

    /** When a part of the snapshot at each index was sent last. */
    private final NavigableMap<Long, Long> sentNanos = new ConcurrentSkipListMap<>();

    /** A snapshot with its files. Call {@code progress} for each part that is sent. */
    public record Transfer(SnapshotInfo whole, Runnable progress) {}

    SnapshotArchive(ArchiveFiles files) {
        this.files = files;
    }

    void add(long index, Set<ArchiveFile> needed) {
        byIndex.put(index, needed);
    }

    void clear() {
        byIndex.clear();
    }

    /**
     * Deletes the files that the snapshots on the disk do not need.
     *
     * @param current what the state needed at the mark, whether or not its snapshot could be written
     */
    void deleteUnless(Set<Long> snapshots, Set<ArchiveFile> current, ArchiveFiles.Mark mark) throws IOException {
        files.requireCurrent(mark);
        byIndex.keySet().retainAll(snapshots);
        Set<ArchiveFile> needed = new HashSet<>(current);
        byIndex.values().forEach(needed::addAll);
        files.deleteUnless(needed, mark);
    }

    /** A missing file is left out, so that the receiver gets all the rest. */
    public Transfer transfer(SnapshotInfo snapshot) throws IOException {
        Set<ArchiveFile> needed = byIndex.get(snapshot.getIndex());
        if (needed == null) {
            throw new IOException("a newer snapshot has replaced it");
        }
        Runnable progress = () -> {
            files.keep(needed);
            sentNanos.put(snapshot.getIndex(), System.nanoTime());
        };
        if (needed.isEmpty()) {
            return new Transfer(snapshot, () -> {});
        }
        progress.run();
        // If this leader finds damage, it hands over to a voter that can send a whole copy.
        needed.forEach(ArchiveFile::doubtIfLongUnchecked);
        List<FileInfo> all = new ArrayList<>(snapshot.getFiles());
        needed.stream()
                .map(ArchiveFile::path)
                .filter(Files::exists)
                .sorted()
                .forEach(path -> all.add(new FileInfo(path, null)));
        return new Transfer(new FileListSnapshotInfo(all, snapshot.getTermIndex()), progress);
    }

    /** A transfer outlasts several snapshots. Without the log behind it, its receiver would need one after another. */
    OptionalLong oldestSent() {
        sentNanos.values().removeIf(nanos -> System.nanoTime() - nanos > CATCHING_UP.toNanos());
        return sentNanos.keySet().stream().mapToLong(Long::longValue).findFirst();
    }
}
