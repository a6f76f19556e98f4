package io.ringrift.agent.ratis.storage;

import io.ringrift.agent.files.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * What keeps a peer from running on a disk, tried before one is started: Ratis says less of it, some of it late, and tries once. No peer of this process may run there,
 * for its lock would be lost. Blocks on the disk.
 */
public final class DiskObstacle {
    /** A part of the log takes a megabyte from the start. */
    private static final long LEAST_BYTES = 2 << 20;

    /** Ratis' name for it; it holds the process' id and host. */
    private static final String LOCK = "in_use.lock";

    private DiskObstacle() {}

    /** In a sentence; empty: there is none. */
    static Optional<String> find(Path root, Path log) {
        try {
            Path probe = DurableFiles.createDirectories(root).resolve("writable.tmp");
            Files.write(probe, new byte[1]);
            Files.delete(probe);
            long left = Files.getFileStore(root).getUsableSpace();
            return left < LEAST_BYTES
                    ? Optional.of(root + " has " + left + " bytes left, and Raft's log needs " + LEAST_BYTES
                            + ": free up space, or give RINGRIFT_DATA_DIR a larger volume.")
                    : lockedBy(log.resolve(LOCK));
        } catch (IOException refused) {
            return Optional.of(root + " cannot be written: " + reason(refused) + ".");
        }
    }

    /** In the system's words, without the file's name in front of them. */
    public static String reason(IOException refused) {
        return switch (refused) {
            case AccessDeniedException denied -> "Permission denied";
            case NoSuchFileException missing -> "No such file or directory";
            case FileSystemException other when other.getReason() != null -> other.getReason();
            default -> refused.toString();
        };
    }

    private static Optional<String> lockedBy(Path file) throws IOException {
        try (FileChannel lock = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            if (lock.tryLock() != null) {
                return Optional.empty();
            }
        } catch (NoSuchFileException never) {
            return Optional.empty();
        } catch (OverlappingFileLockException own) {
            return Optional.of("A former peer of this agent has not released " + file.getParent() + " yet.");
        }
        return Optional.of("Another process (" + Files.readString(file).strip() + ") runs a Raft peer on "
                + file.getParent() + ": stop it, or set RINGRIFT_DATA_DIR to another directory.");
    }
}
