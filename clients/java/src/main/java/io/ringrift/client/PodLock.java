package io.ringrift.client;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.UUID;

/**
 * Lets one of a pod's JVMs lead while the agent cannot choose one, because it refuses their token. It locks a file, which
 * Linux unlocks when its process dies. Not thread-safe.
 */
final class PodLock implements AutoCloseable {
    /** A pod's containers share this directory, and can write to it even if their root file system is read-only. */
    private static final Path DIRECTORY = Journal.defaultDirectory();

    /** With hostIPC, several pods share the directory too. Their networks tell them apart. */
    private static final Path NETWORK = Path.of("/proc/self/ns/net");

    private final String name;
    private Optional<FileChannel> file = Optional.empty();

    PodLock(String name) {
        this.name = name;
    }

    /** Returns false if another task has the name. Where there are no such locks, it warns and returns true. */
    boolean tryLock() {
        try {
            if (file.isEmpty()) {
                file = Optional.of(open());
            }
            return file.get().tryLock() != null;
        } catch (OverlappingFileLockException heldInThisJvm) {
            return false;
        } catch (IOException | UnsupportedOperationException unavailable) {
            Log.write(
                    Level.WARNING,
                    "Cannot lock a file in " + DIRECTORY + ", so the task runs in each JVM of the leader's pod. Set "
                            + Settings.TOKEN + " to let the agent choose one: " + unavailable);
            return true;
        }
    }

    private FileChannel open() throws IOException {
        byte[] identity = (Files.readSymbolicLink(NETWORK) + "\n" + name).getBytes(StandardCharsets.UTF_8);
        return FileChannel.open(
                DIRECTORY.resolve("ringrift-" + UUID.nameUUIDFromBytes(identity)),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
    }

    @Override
    public void close() {
        try {
            if (file.isPresent()) {
                file.get().close();
            }
        } catch (IOException failed) {
            Log.write(Level.WARNING, "Cannot close the leader's lock file in " + DIRECTORY + ": " + failed);
        }
    }
}
