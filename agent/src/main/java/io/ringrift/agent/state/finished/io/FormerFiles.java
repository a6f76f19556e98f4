package io.ringrift.agent.state.finished.io;

import io.ringrift.agent.files.DurableFiles;
import io.ringrift.agent.state.finished.FinishedItem;
import io.ringrift.agent.state.finished.UnreadableRowException;
import io.ringrift.agent.state.model.WorkItem;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The files that a received snapshot replaces. The sender's files may be damaged, and these may hold the last good
 * copy of a row. Blocks on the disk.
 */
public final class FormerFiles {
    private final System.Logger log = System.getLogger(FormerFiles.class.getName());
    private final OpenFiles open = new OpenFiles();
    private final List<ArchiveFile> files;

    /** By end number. */
    private final Map<Long, Place> places = new HashMap<>();

    private record Place(ArchiveFile file, long key) {}

    private FormerFiles(Path directory) throws IOException {
        files = ArchiveFiles.list(directory).stream()
                .map(path ->
                        new ArchiveFile(directory, ArchiveFile.numberOf(path).orElseThrow(), open))
                .toList();
    }

    /**
     * Checks the received files, and writes those anew whose damaged rows are in the former ones.
     *
     * @param directory of the former files; it need not exist
     * @param received the items of the snapshot that has just been read
     */
    public static void fillGaps(Path directory, List<FinishedItem> received) throws IOException {
        if (Files.isDirectory(directory)) {
            FormerFiles former = new FormerFiles(directory);
            try {
                former.fill(received);
            } finally {
                former.files.forEach(ArchiveFile::retire);
            }
        }
    }

    private void fill(List<FinishedItem> received) throws IOException {
        if (files.isEmpty()) {
            return;
        }
        Map<ArchiveFile, List<FinishedItem>> byFile = ArchiveFiles.byFile(received);
        byFile.forEach(ArchiveFile::check);
        Set<Long> wanted = received.stream()
                .filter(FinishedItem::isLost)
                .map(FinishedItem::endNumber)
                .collect(Collectors.toSet());
        if (wanted.isEmpty()) {
            return;
        }
        files.forEach(file -> locate(file, wanted));
        for (var file : byFile.entrySet()) {
            if (file.getValue().stream().anyMatch(item -> item.isLost() && places.containsKey(item.endNumber()))) {
                rewrite(file.getKey(), file.getValue());
            }
        }
    }

    /** Keys differ between voters, so a row is known only by its content. */
    private void locate(ArchiveFile file, Set<Long> wanted) {
        try {
            for (long key : ZipRows.keys(file.path())) {
                read(file, key, false)
                        .filter(row -> wanted.contains(row.endNumber()))
                        .ifPresent(row -> places.merge(row.endNumber(), new Place(file, key), FormerFiles::later));
            }
        } catch (IOException damagedToo) {
            log.log(
                    Level.DEBUG,
                    "[Raft] The replaced file {0} cannot be read: {1}",
                    file.path(),
                    damagedToo.toString());
        }
    }

    /** A row that was stored again has a higher key. */
    private static Place later(Place one, Place other) {
        return one.key() >= other.key() ? one : other;
    }

    private void rewrite(ArchiveFile file, List<FinishedItem> items) throws IOException {
        List<ZipRows.Row> rows = new ArrayList<>();
        for (FinishedItem item : items) {
            if (item.isLost()) {
                Optional.ofNullable(places.get(item.endNumber()))
                        .flatMap(place -> read(place.file(), place.key(), true))
                        .filter(item::hasRow)
                        .ifPresent(row -> rows.add(new ZipRows.Row(item.key(), () -> row)));
            } else {
                rows.add(ZipRows.Row.of(item.key(), file));
            }
        }
        Path written = file.path().resolveSibling(file.path().getFileName() + ".tmp");
        ZipRows.write(written, rows);
        Files.move(written, file.path(), StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.sync(file.path().getParent());
        file.check(items);
        log.log(
                Level.WARNING,
                "[Raft] The leader sent {0} damaged or not at all, so this voter has kept its own rows",
                file.path().getFileName());
    }

    private static Optional<WorkItem> read(ArchiveFile file, long key, boolean whole) {
        try {
            return Optional.of(file.read(key, whole));
        } catch (UnreadableRowException damagedToo) {
            return Optional.empty();
        }
    }
}
