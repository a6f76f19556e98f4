package io.ringrift.agent.output.io;

import io.ringrift.agent.files.DurableFiles;
import io.ringrift.agent.output.AttemptKey;
import io.ringrift.agent.output.Eviction;
import io.ringrift.agent.output.ItemKey;
import io.ringrift.agent.output.OutputFile;
import io.ringrift.agent.output.Stored;
import io.ringrift.agent.output.Transcript;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A directory with one file for each attempt. Nothing is synced, because that would delay Raft's syncs on the same
 * disk. It blocks, and is not thread-safe.
 */
final class OutputFiles {
    /** A file that would grow beyond this is rewritten with only its head and tail. */
    private static final int MAX_FILE_BYTES = 384 << 10;

    private static final int BLOCK_BYTES = 4 << 10;

    /** A worker repeats a message for less than this. */
    private static final long REPEAT_MILLIS = 30_000;

    private final Path directory;
    private final Map<ItemKey, NavigableMap<Integer, Entry>> entries = new HashMap<>();
    private long nextNumber;
    private long bytes;
    private int count;

    /**
     * @param number the file's name; ids are chosen by users, and may be any text
     * @param appendable this process has written the whole file, so there is no torn record at its end
     * @param end the offset behind its output, if it is appendable
     */
    private record Entry(long number, long length, long writtenMillis, boolean appendable, long end, boolean closed) {
        /** What it takes on the disk, with a block for its inode and name. */
        long bytes() {
            return (Math.ceilDiv(length, BLOCK_BYTES) + 1) * BLOCK_BYTES;
        }
    }

    /** Finds the files of earlier runs, and deletes those that cannot be read. */
    OutputFiles(Path directory) throws IOException {
        this.directory = directory;
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
                for (Path file : files) {
                    if (file.getFileName().toString().matches("0|[1-9][0-9]{0,17}")) {
                        adopt(file);
                    }
                }
            }
        }
    }

    long bytes() {
        return bytes;
    }

    int count() {
        return count;
    }

    void append(AttemptKey key, Transcript more, long nowMillis) throws IOException {
        Optional<Entry> known = find(key).filter(entry -> !startsAgain(entry, more, nowMillis));
        byte[] record = OutputFile.record(more);
        if (known.isPresent() && known.get().appendable() && known.get().length() + record.length <= MAX_FILE_BYTES) {
            Entry entry = known.get();
            write(
                    key,
                    new Entry(
                            entry.number(),
                            entry.length() + record.length,
                            nowMillis,
                            true,
                            Math.max(entry.end(), more.end()),
                            entry.closed() || more.closed()),
                    record,
                    StandardOpenOption.APPEND);
            return;
        }
        Transcript whole = Transcript.merge(List.of(known.isPresent() ? content(known.get()) : Transcript.EMPTY, more));
        byte[] file = OutputFile.of(key, whole);
        // Replacing or truncating the file would make ext4 flush it.
        remove(key);
        DurableFiles.createDirectories(directory);
        write(
                key,
                new Entry(nextNumber++, file.length, nowMillis, true, whole.end(), whole.closed()),
                file,
                StandardOpenOption.CREATE_NEW);
    }

    /** After a restore from a backup, a number of an attempt can come a second time. */
    private static boolean startsAgain(Entry entry, Transcript more, long nowMillis) {
        return nowMillis - entry.writtenMillis() > REPEAT_MILLIS
                && more.spans().stream().anyMatch(span -> span.offset() == 0);
    }

    Stored read(AttemptKey key, long offset) throws IOException {
        NavigableMap<Integer, Entry> attempts = entries.get(key.item());
        if (attempts == null) {
            return Stored.NOTHING;
        }
        Entry entry = attempts.get(key.attempt());
        Transcript content = Transcript.EMPTY;
        if (entry != null) {
            content = entry.appendable() && entry.end() <= offset
                    ? new Transcript(List.of(), entry.closed())
                    : content(entry).from(offset);
        }
        return new Stored(List.copyOf(attempts.keySet()), content);
    }

    List<Eviction.Candidate> candidates(Function<AttemptKey, Eviction.Fate> fate) {
        List<Eviction.Candidate> all = new ArrayList<>(count);
        entries.forEach((item, attempts) -> attempts.forEach((attempt, entry) -> {
            AttemptKey key = new AttemptKey(item, attempt);
            all.add(new Eviction.Candidate(key, fate.apply(key), entry.bytes(), entry.writtenMillis()));
        }));
        return all;
    }

    void remove(AttemptKey key) throws IOException {
        Optional<Entry> entry = find(key);
        if (entry.isPresent()) {
            Files.deleteIfExists(path(entry.get()));
            entries.computeIfPresent(key.item(), (item, attempts) -> {
                attempts.remove(key.attempt());
                return attempts.isEmpty() ? null : attempts;
            });
            bytes -= entry.get().bytes();
            count--;
        }
    }

    private void write(AttemptKey key, Entry entry, byte[] content, StandardOpenOption how) throws IOException {
        try {
            Files.write(path(entry), content, how);
            put(key, entry);
        } catch (IOException failed) {
            put(key, new Entry(entry.number(), entry.length(), entry.writtenMillis(), false, 0, false));
            throw failed;
        }
    }

    private void adopt(Path file) throws IOException {
        long number = Long.parseLong(file.getFileName().toString());
        nextNumber = Math.max(nextNumber, number + 1);
        long length = Files.size(file);
        Optional<AttemptKey> key;
        try (InputStream in = Files.newInputStream(file)) {
            key = OutputFile.key(in.readNBytes(OutputFile.HEADER_BYTES));
        }
        if (key.isEmpty() || length > MAX_FILE_BYTES || find(key.get()).isPresent()) {
            Files.delete(file);
        } else {
            long written = Files.getLastModifiedTime(file).toMillis();
            put(key.get(), new Entry(number, length, written, false, 0, false));
        }
    }

    private void put(AttemptKey key, Entry entry) {
        Entry before =
                entries.computeIfAbsent(key.item(), item -> new TreeMap<>()).put(key.attempt(), entry);
        bytes += entry.bytes() - (before == null ? 0 : before.bytes());
        count += before == null ? 1 : 0;
    }

    private Optional<Entry> find(AttemptKey key) {
        return Optional.ofNullable(entries.get(key.item())).map(attempts -> attempts.get(key.attempt()));
    }

    private Transcript content(Entry entry) throws IOException {
        try {
            return OutputFile.content(Files.readAllBytes(path(entry)));
        } catch (NoSuchFileException deletedByHand) {
            return Transcript.EMPTY;
        }
    }

    private Path path(Entry entry) {
        return directory.resolve(Long.toString(entry.number()));
    }
}
