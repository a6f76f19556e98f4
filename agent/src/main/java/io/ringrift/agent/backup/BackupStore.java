package io.ringrift.agent.backup;

import io.ringrift.agent.files.DurableFiles;
import io.ringrift.agent.files.SyncingOutputStream;
import io.ringrift.agent.state.backup.BackupContent;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The backups of one cluster, as {@code GROUP/TIME.gz} in a directory. Each Raft group has its own series, so the
 * successor of a lost group cannot push out that group's backups.
 */
final class BackupStore {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);
    private static final Pattern BACKUP = Pattern.compile("[0-9]{8}T[0-9]{6}\\.[0-9]{3}Z\\.gz");
    private static final String PARTIAL = ".partial";

    /** Longer than any Job runs, so that a download in progress is left alone. */
    private static final Duration ABANDONED = Duration.ofHours(1);

    /** A small part of the Job's memory. */
    private static final long MAX_UNSYNCED = 8 << 20;

    private final Path directory;

    /** The file was read, and is no sound backup. */
    static final class DamagedException extends IOException {
        private static final long serialVersionUID = 1;

        DamagedException(IOException cause) {
            super("it is not a valid backup (" + cause + ")", cause);
        }
    }

    BackupStore(Path directory) {
        this.directory = directory;
    }

    /** Newest first. Fails if any part of the store cannot be listed. */
    List<Path> backups() throws IOException {
        return files().stream()
                .filter(file -> BACKUP.matcher(file.getFileName().toString()).matches())
                .sorted(Comparator.comparing(Path::getFileName).reversed())
                .toList();
    }

    List<Path> series(String group) throws IOException {
        return backups().stream()
                .filter(file -> file.getParent().equals(directory.resolve(group)))
                .toList();
    }

    /** All but unfinished downloads, whatever their names. */
    List<Path> finishedFiles() throws IOException {
        return files().stream().filter(file -> !isPartial(file)).toList();
    }

    private List<Path> files() throws IOException {
        // The volume itself has to be there. Only the cluster's own directory may be missing.
        Files.readAttributes(directory.toAbsolutePath().getParent(), BasicFileAttributes.class);
        try (Stream<Path> all = Files.find(directory, Integer.MAX_VALUE, (file, is) -> !is.isDirectory())) {
            return all.toList();
        } catch (NoSuchFileException nothingYet) {
            return List.of();
        } catch (UncheckedIOException unreadable) {
            throw unreadable.getCause();
        }
    }

    /** A place for a download. It is no backup until {@link #add}. */
    Path newPartial(Instant now) throws IOException {
        for (Path file : files()) {
            if (isPartial(file) && Files.getLastModifiedTime(file).toInstant().isBefore(now.minus(ABANDONED))) {
                Files.deleteIfExists(file);
            }
        }
        return DurableFiles.createDirectories(directory).resolve(UUID.randomUUID() + PARTIAL);
    }

    /** Tells a failure of the claim from one of the download. */
    static void write(InputStream content, Path partial) throws IOException {
        try (FileChannel file = FileChannel.open(partial, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            unchecked(content).transferTo(new SyncingOutputStream(file, MAX_UNSYNCED));
            file.force(true);
        } catch (UncheckedIOException download) {
            throw download.getCause();
        } catch (IOException claim) {
            throw new IOException(
                    "the claim did not take the backup (" + claim + "). The older backups are kept. If it is full,"
                            + " enlarge it or delete files from it: it needs room for one backup more than"
                            + " spec.backup.keep",
                    claim);
        }
    }

    private static InputStream unchecked(InputStream in) {
        return new FilterInputStream(in) {
            @Override
            public int read(byte[] bytes, int from, int length) {
                return BackupStore.read(in, bytes, from, length);
            }
        };
    }

    /**
     * Returns whether the backup holds any data.
     *
     * @throws DamagedException if it is damaged; any other exception says nothing about its content
     */
    static boolean verify(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            try {
                return BackupContent.verify((bytes, from, length) -> read(in, bytes, from, length));
            } catch (IOException damaged) {
                throw new DamagedException(damaged);
            } catch (UncheckedIOException unreadable) {
                throw unreadable.getCause();
            }
        }
    }

    private static int read(InputStream in, byte[] bytes, int from, int length) {
        try {
            return in.read(bytes, from, length);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Adds a verified download to its series. Only once that is durable do the oldest ones go. */
    Path add(Path partial, String group, Instant now, int keep) throws IOException {
        Path series = Files.createDirectories(directory.resolve(group));
        Path added = Files.move(partial, series.resolve(TIME.format(now) + ".gz"), StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.sync(series);
        DurableFiles.sync(directory);
        List<Path> others =
                series(group).stream().filter(file -> !file.equals(added)).toList();
        for (Path old : others.subList(Math.min(keep - 1, others.size()), others.size())) {
            Files.deleteIfExists(old);
        }
        return added;
    }

    /** The group that has restored a backup continues its series. Otherwise each restore would leave one behind. */
    void handOver(Path restored, String group) throws IOException {
        Path series = restored.getParent();
        if (directory.equals(series.getParent()) && Files.notExists(directory.resolve(group))) {
            Files.move(series, directory.resolve(group), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** The path of a file within the volume, for messages. */
    String name(Path file) {
        return directory.getFileName().resolve(directory.relativize(file)).toString();
    }

    private static boolean isPartial(Path file) {
        return file.getFileName().toString().endsWith(PARTIAL);
    }
}
