package io.ringrift.agent.state.finished.io;

import io.ringrift.agent.state.model.WorkItem;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.NoSuchFileException;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.zip.ZipFile;

/** Keeps the files open that were read last. Each takes heap for its directory of entries. Thread-safe. */
final class OpenFiles {
    private static final int MAX_OPEN = 8;

    private final SequencedMap<ArchiveFile, ZipFile> leastRecentFirst = new LinkedHashMap<>(16, 0.75f, true);
    private final System.Logger log = System.getLogger(OpenFiles.class.getName());

    synchronized WorkItem read(ArchiveFile file, long key, boolean whole) throws IOException {
        if (file.isRetired()) {
            throw new NoSuchFileException(file.path().toString());
        }
        ZipFile zip = leastRecentFirst.get(file);
        if (zip == null) {
            if (leastRecentFirst.size() == MAX_OPEN) {
                close(leastRecentFirst.firstEntry().getKey());
            }
            zip = new ZipFile(file.path().toFile());
            leastRecentFirst.put(file, zip);
        }
        return ZipRows.read(zip, key, whole);
    }

    synchronized void close(ArchiveFile file) {
        ZipFile zip = leastRecentFirst.remove(file);
        try {
            if (zip != null) {
                zip.close();
            }
        } catch (IOException failed) {
            log.log(Level.DEBUG, "[Raft] Failed to close {0}: {1}", file.path(), failed.toString());
        }
    }
}
