package io.ringrift.agent.state.finished.io;

import io.ringrift.agent.files.DurableFiles;
import io.ringrift.agent.state.finished.ArchiveDisk;
import io.ringrift.agent.state.finished.FinishedItem;
import io.ringrift.agent.state.finished.HeapRows;
import io.ringrift.agent.state.finished.RowBatch;
import io.ringrift.agent.state.finished.RowSource;
import io.ringrift.agent.state.finished.UnreadableRowException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of finished work, beside a voter's snapshots. A file counts only once a snapshot names it. Until then
 * Raft's log has its rows, so a crash or a full disk can cost the file, but no row. Thread-safe.
 */
public final class ArchiveFiles implements ArchiveDisk {
    /** How long a backup or a follower may pause before the files that it has yet to read can be deleted. */
    public static final Duration KEEP = Duration.ofSeconds(150);

    /** With more batches than this in the heap, entries wait for the disk. */
    private static final int MAX_UNWRITTEN = 2;

    private final System.Logger log = System.getLogger(ArchiveFiles.class.getName());
    private final OpenFiles open = new OpenFiles();
    private final Map<Long, ArchiveFile> files = new HashMap<>();
    private final Queue<Unwritten> unwritten = new ConcurrentLinkedQueue<>();
    private final Executor thread = new ThreadPoolExecutor(
            0,
            1,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name("ringrift-archive").daemon().factory());

    /** One file is written at a time, so that the log's syncs wait for little. */
    private final Object writing = new Object();

    private final Object deleting = new Object();
    private final LongSupplier roomBytes;
    private final BooleanSupplier isOnlyCopy;
    private Path directory;
    private boolean writes;
    private long lastNumber;

    /** Rises whenever the state that the files belong to is replaced. */
    private long generation;

    private record Unwritten(RowBatch batch, ArchiveFile file) {}

    /** The moment of a snapshot. Files with higher numbers have rows from after it. */
    public record Mark(long generation, long lastNumber) {}

    public ArchiveFiles(LongSupplier roomBytes, BooleanSupplier isOnlyCopy) {
        this.roomBytes = roomBytes;
        this.isOnlyCopy = isOnlyCopy;
    }

    // ---- what the state asks

    @Override
    public synchronized void write(RowBatch batch) {
        if (writes) {
            unwritten.add(new Unwritten(batch, newFile()));
            thread.execute(() -> {
                try {
                    writeUntil(0);
                } catch (IOException failed) {
                    // The next batch or snapshot tries again, and reports what lasts.
                    log.log(Level.DEBUG, "[Raft] Failed to write finished work: {0}", failed.toString());
                }
            });
        }
    }

    @Override
    public synchronized ArchiveFile open(long number) {
        return files.computeIfAbsent(number, same -> new ArchiveFile(directory, number, open));
    }

    @Override
    public long roomBytes() {
        return roomBytes.getAsLong();
    }

    @Override
    public void keep(Collection<? extends RowSource> sources) {
        for (RowSource source : sources) {
            if (source instanceof ArchiveFile file) {
                file.keepFor(KEEP);
            }
        }
    }

    @Override
    public boolean isOnlyCopy() {
        return isOnlyCopy.getAsBoolean();
    }

    // ---- writing

    /** Call it after an entry, without the state's lock. It blocks while the disk is behind. */
    public void awaitRoom() throws IOException {
        writeUntil(MAX_UNWRITTEN);
    }

    private void writeUntil(int left) throws IOException {
        while (unwritten.size() > left) {
            synchronized (writing) {
                Unwritten next = unwritten.peek();
                if (next != null && unwritten.size() > left) {
                    write(next);
                    unwritten.remove(next);
                }
            }
        }
    }

    private static void write(Unwritten next) throws IOException {
        if (next.batch().source() instanceof HeapRows rows) {
            ZipRows.write(
                    next.file().path(),
                    rows.keys().stream().map(key -> ZipRows.Row.of(key, rows)).toList());
            next.file().damage.written();
            next.batch().moveTo(next.file());
        }
    }

    /** The time keeps the numbers apart from those that a received snapshot brings. */
    private synchronized ArchiveFile newFile() {
        lastNumber = Math.max(lastNumber + 1, System.currentTimeMillis() * 1_000);
        return open(lastNumber);
    }

    // ---- snapshots

    /** Call it with the state's lock, after its checkpoint. */
    public synchronized Mark mark() {
        return new Mark(generation, lastNumber);
    }

    /** Brings the rows of a snapshot into durable files of this directory, and returns those. */
    public Set<ArchiveFile> store(List<FinishedItem> items, Mark mark) throws IOException {
        if (items.isEmpty()) {
            return Set.of();
        }
        Set<RowBatch> batches = Collections.newSetFromMap(new IdentityHashMap<>());
        items.forEach(item -> batches.add(item.batch()));
        for (RowBatch batch : batches) {
            requireCurrent(mark);
            adopt(batch);
        }
        for (List<FinishedItem> merged : Merges.choose(live(items))) {
            requireCurrent(mark);
            merge(merged);
        }
        DurableFiles.sync(directory());
        return filesOf(items);
    }

    /** The files that hold rows of these items now. */
    public static Set<ArchiveFile> filesOf(List<FinishedItem> items) {
        return byFile(items).keySet();
    }

    static Map<ArchiveFile, List<FinishedItem>> byFile(List<FinishedItem> items) {
        Map<ArchiveFile, List<FinishedItem>> all = new HashMap<>();
        for (FinishedItem item : items) {
            if (item.batch().source() instanceof ArchiveFile file) {
                all.computeIfAbsent(file, same -> new ArrayList<>()).add(item);
            }
        }
        return all;
    }

    /** A recovery makes a new directory from the state of another. */
    private void adopt(RowBatch batch) throws IOException {
        synchronized (writing) {
            if (batch.source() instanceof ArchiveFile other) {
                if (!other.path().getParent().equals(directory())) {
                    batch.moveTo(copy(other));
                }
                return;
            }
            write(unwritten.stream()
                    .filter(next -> next.batch().equals(batch))
                    .findFirst()
                    .orElseGet(() -> new Unwritten(batch, newFile())));
        }
    }

    private ArchiveFile copy(ArchiveFile other) throws IOException {
        ArchiveFile file = open(other.number);
        if (Files.notExists(file.path()) && Files.exists(other.path())) {
            Files.copy(other.path(), file.path());
            DurableFiles.sync(file.path());
        }
        return file;
    }

    private static List<Merges.Live> live(List<FinishedItem> items) {
        return byFile(items).entrySet().stream()
                .map(file -> Merges.Live.of(file.getKey(), file.getValue()))
                .toList();
    }

    private void merge(List<FinishedItem> items) throws IOException {
        ArchiveFile file = newFile();
        try {
            synchronized (writing) {
                ZipRows.write(
                        file.path(),
                        items.stream()
                                .map(item ->
                                        ZipRows.Row.of(item.key(), item.batch().source()))
                                .toList());
            }
            file.damage.written();
            items.forEach(item -> item.batch().moveTo(file));
        } catch (UnreadableRowException reported) {
            log.log(Level.DEBUG, "[Raft] Files of finished work stay as they are: {0}", reported.getMessage());
        }
    }

    /** Throws if a received snapshot has replaced the state since. */
    public synchronized void requireCurrent(Mark mark) throws IOException {
        if (!isCurrent(mark)) {
            throw new OutdatedException();
        }
    }

    private boolean isCurrent(Mark mark) {
        return writes && mark.generation() == generation;
    }

    /** The state of a snapshot was replaced before that was written. */
    public static final class OutdatedException extends IOException {
        private static final long serialVersionUID = 1L;

        private OutdatedException() {
            super("a received snapshot has replaced the state");
        }
    }

    /** Deletes the files from before a snapshot that neither it nor anybody else needs. */
    public void deleteUnless(Set<ArchiveFile> needed, Mark mark) throws IOException {
        Set<Long> numbers = needed.stream().map(file -> file.number).collect(Collectors.toSet());
        for (Path path : list()) {
            long number = ArchiveFile.numberOf(path).orElseThrow();
            // A received snapshot may bring a file of the same name, so the directory must not be replaced in between.
            synchronized (deleting) {
                if (number <= mark.lastNumber() && !numbers.contains(number) && retire(number, mark)) {
                    Files.deleteIfExists(path);
                }
            }
        }
    }

    private boolean retire(long number, Mark mark) {
        ArchiveFile file;
        synchronized (this) {
            file = files.get(number);
            if (!isCurrent(mark) || (file != null && file.isKept())) {
                return false;
            }
            files.remove(number);
        }
        if (file != null) {
            file.retire();
        }
        return true;
    }

    // ---- loading

    /** Forgets all files, because the directory or the state is about to be replaced. */
    public void suspend() {
        List<ArchiveFile> former;
        synchronized (deleting) {
            synchronized (this) {
                writes = false;
                generation++;
                unwritten.clear();
                former = List.copyOf(files.values());
                files.clear();
            }
        }
        former.forEach(ArchiveFile::retire);
    }

    /** The snapshots that are read from now on are in this directory. */
    public synchronized void use(Path snapshots) {
        directory = snapshots;
    }

    /** The files that the snapshot names which has just been read. */
    public synchronized Set<ArchiveFile> loaded() {
        return Set.copyOf(files.values());
    }

    /** Begins to write, once the state is loaded. The log brings back what later files had, so those go. */
    public void resume() throws IOException {
        long highest = loaded().stream().mapToLong(file -> file.number).max().orElse(0);
        for (Path path : list()) {
            if (ArchiveFile.numberOf(path).orElseThrow() > highest) {
                Files.deleteIfExists(path);
            }
        }

        synchronized (this) {
            lastNumber = Math.max(lastNumber, highest);
            writes = true;
        }
    }

    /** The files of the present state; none while that is being replaced. */
    synchronized List<ArchiveFile> current() {
        return writes ? List.copyOf(files.values()) : List.of();
    }

    /** What the files take, those that are no longer needed included. It reads the directory. */
    public long bytes() throws IOException {
        return list().stream().mapToLong(path -> path.toFile().length()).sum();
    }

    private synchronized Path directory() {
        return directory;
    }

    private List<Path> list() throws IOException {
        return list(directory());
    }

    static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(path -> ArchiveFile.numberOf(path).isPresent()).toList();
        }
    }
}
