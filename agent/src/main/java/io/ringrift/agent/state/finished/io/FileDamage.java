package io.ringrift.agent.state.finished.io;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.zip.ZipException;

/** Remembers which rows of one file cannot be read, and says when the file has to be checked. Thread-safe. */
final class FileDamage {
    /** A failure such as a lack of file descriptors says nothing about the file, unless it lasts this long. */
    static final Duration PASSING = Duration.ofSeconds(30);

    /** A leader offers its snapshot to an absent voter many times a second. */
    private static final Duration LATELY = Duration.ofMinutes(10);

    private final Path path;
    private final LongSupplier nanos;
    private volatile Set<Long> lacking = ConcurrentHashMap.newKeySet();
    private volatile String cause = "";

    /** The file's identity, size and time at its last check. Empty while a check is wanted. */
    private volatile Optional<String> checkedStamp = Optional.empty();

    private volatile long checkedNanos;
    private volatile OptionalLong failingSince = OptionalLong.empty();

    /** Reads a whole row. */
    @FunctionalInterface
    interface Reader {
        void read(long key) throws IOException;
    }

    FileDamage(Path path, LongSupplier nanos) {
        this.path = path;
        this.nanos = nanos;
    }

    /** This process has just written the file, so it needs no check. */
    void written() {
        noteChecked(stamp());
    }

    /** A read has failed. Returns whether that counts as damage. */
    boolean failed(long key, Exception failure) {
        boolean counts = counts(failure);
        if (counts) {
            cause = cause(failure);
        }
        if (!counts || lacking.add(key)) {
            doubt();
        }
        return counts;
    }

    private boolean counts(Exception failure) {
        if (failure instanceof NoSuchFileException
                || failure instanceof ZipException
                || failure instanceof EOFException
                || failure instanceof IllegalArgumentException) {
            return true;
        }
        long since = failingSince.orElseGet(nanos);
        failingSince = OptionalLong.of(since);
        return nanos.getAsLong() - since >= PASSING.toNanos();
    }

    static String cause(Exception failure) {
        return failure instanceof NoSuchFileException ? "it is missing" : String.valueOf(failure.getMessage());
    }

    /** Replaces what is known with what reading these rows shows, so a file that was put back counts as sound again. */
    void check(List<Long> keys, Reader reader) {
        String stamp = stamp();
        Set<Long> found = ConcurrentHashMap.newKeySet();
        boolean undecided = false;
        for (long key : keys) {
            try {
                reader.read(key);
            } catch (IOException | IllegalArgumentException failure) {
                if (!counts(failure)) {
                    undecided = true;
                    break;
                }
                cause = found.isEmpty() ? cause(failure) : cause;
                found.add(key);
            }
        }
        if (undecided) {
            return;
        }
        lacking = found;
        failingSince = found.isEmpty() ? OptionalLong.empty() : failingSince;
        // Other permissions or a recovered disk leave the stamp as it is, so such a file stays due.
        if (failingSince.isEmpty()) {
            noteChecked(stamp);
        }
    }

    private void noteChecked(String stamp) {
        checkedNanos = nanos.getAsLong();
        checkedStamp = Optional.of(stamp);
    }

    boolean isDue() {
        return checkedStamp.filter(stamp()::equals).isEmpty();
    }

    void doubt() {
        checkedStamp = Optional.empty();
    }

    void doubtIfLongUnchecked() {
        if (nanos.getAsLong() - checkedNanos >= LATELY.toNanos()) {
            doubt();
        }
    }

    boolean lacks(long key) {
        return lacking.contains(key);
    }

    boolean isAny() {
        return !lacking.isEmpty();
    }

    String describe() {
        return path.getFileName() + " (" + cause + ")";
    }

    private String stamp() {
        try {
            BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
            return file.fileKey() + " " + file.size() + " " + file.lastModifiedTime();
        } catch (IOException unreadable) {
            return unreadable.getClass().getName();
        }
    }
}
