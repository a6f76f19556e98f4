package io.ringrift.agent.state.finished.io;

import io.ringrift.agent.state.finished.RowSource;
import io.ringrift.agent.state.finished.UnreadableRowException;
import io.ringrift.agent.state.model.WorkItem;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One file of finished work. It is written once, and never changed. Thread-safe. */
public final class ArchiveFile implements RowSource {
    private static final Pattern NAME = Pattern.compile("finished-(\\d{1,18})\\.zip(\\.md5)?");

    final long number;

    private final Path path;
    private final OpenFiles open;
    private volatile boolean retired;
    private volatile boolean damaged;
    private volatile long keptUntilNanos = System.nanoTime();

    ArchiveFile(Path directory, long number, OpenFiles open) {
        this.number = number;
        this.path = directory.resolve("finished-" + number + ".zip");
        this.open = open;
    }

    /** The number of such a file, or of the checksum that Ratis puts beside one that it receives. */
    public static OptionalLong numberOf(Path file) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        return name.matches() ? OptionalLong.of(Long.parseLong(name.group(1))) : OptionalLong.empty();
    }

    public Path path() {
        return path;
    }

    @Override
    public WorkItem read(long key, boolean whole) {
        try {
            return open.read(this, key, whole);
        } catch (IOException | IllegalArgumentException failed) {
            throw unreadable(failed instanceof NoSuchFileException ? "it is missing" : failed.getMessage());
        }
    }

    /** Reports the damage, unless the file is not needed any more. */
    UnreadableRowException unreadable(String why) {
        if (retired) {
            return new UnreadableRowException("its file was replaced", true);
        }
        String message = "the file " + path + " is damaged (" + why + "). The voter copies the state anew if the other"
                + " voters are a majority. Otherwise restore a backup, or delete the items that cannot be read (POST"
                + " /work-bulk/delete).";
        if (!damaged) {
            damaged = true;
            open.reportDamage(message);
        }
        return new UnreadableRowException(message, false);
    }

    @Override
    public OptionalLong file() {
        return OptionalLong.of(number);
    }

    /** 0 if it is missing. */
    long size() {
        return path.toFile().length();
    }

    boolean isDamaged() {
        return damaged;
    }

    boolean isRetired() {
        return retired;
    }

    /** It is about to be deleted or replaced. */
    void retire() {
        retired = true;
        open.close(this);
    }

    void keepFor(Duration time) {
        keptUntilNanos = System.nanoTime() + time.toNanos();
    }

    boolean isKept() {
        return keptUntilNanos - System.nanoTime() > 0;
    }
}
