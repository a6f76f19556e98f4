package io.ringrift.agent.state.finished.io;

import io.ringrift.agent.state.finished.FinishedDamage;
import io.ringrift.agent.state.finished.FinishedItem;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Finds the finished items that this voter cannot read. It reads each file once after a start, and again when the file
 * has changed or a read of it has failed. It changes nothing on the disk. Thread-safe.
 */
public final class FileChecker {
    /** In the background, a check rests this many times as long as it has worked, so that elections keep their CPU. */
    private static final int REST = 3;

    private static final long BETWEEN_LOOKS_NANOS = 1_000_000_000;

    private final ArchiveFiles files;
    private final Supplier<List<FinishedItem>> items;
    private volatile FinishedDamage damage = FinishedDamage.NONE;
    private volatile boolean closed;
    private boolean started;

    /** @param items returns a copy of the state's finished items */
    public FileChecker(ArchiveFiles files, Supplier<List<FinishedItem>> items) {
        this.files = files;
        this.items = items;
    }

    /** What the checks have found so far. */
    public FinishedDamage damage() {
        return damage;
    }

    /** Begins to check in the background once there is a file. Call it regularly. */
    public synchronized void watch() {
        if (!started && !files.current().isEmpty()) {
            started = true;
            Thread.ofPlatform().daemon().name("ringrift-file-check").start(() -> {
                while (!closed) {
                    check(REST);
                    LockSupport.parkNanos(BETWEEN_LOOKS_NANOS);
                }
            });
        }
    }

    public void close() {
        closed = true;
    }

    /** Makes the checks that are due, and those of damaged files, and returns the result. It blocks. */
    public FinishedDamage checkNow() {
        files.current().stream().filter(file -> file.damage.isAny()).forEach(file -> file.damage.doubt());
        check(0);
        return damage;
    }

    private void check(int rest) {
        // Missing files come first, so that they are reported at once.
        List<ArchiveFile> due = files.current().stream()
                .filter(file -> file.damage.isDue())
                .map(file -> Map.entry(file, file.size()))
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
        Map<ArchiveFile, List<FinishedItem>> byFile = due.isEmpty() ? Map.of() : ArchiveFiles.byFile(items.get());
        for (ArchiveFile file : due) {
            if (closed || file.isRetired()) {
                continue;
            }
            long began = System.nanoTime();
            file.check(byFile.getOrDefault(file, List.of()));
            if (file.damage.isAny() && damage.isNone()) {
                publish();
            }
            LockSupport.parkNanos(rest * (System.nanoTime() - began));
        }
        publish();
    }

    private synchronized void publish() {
        List<FinishedItem> lost = files.current().stream().anyMatch(file -> file.damage.isAny())
                ? items.get().stream().filter(FinishedItem::isLost).toList()
                : List.of();
        damage = new FinishedDamage(
                lost,
                ArchiveFiles.filesOf(lost).stream()
                        .map(file -> file.damage.describe())
                        .sorted()
                        .toList());
    }
}
