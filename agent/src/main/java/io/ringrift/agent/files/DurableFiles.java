package io.ringrift.agent.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Syncs files and directories. A new or renamed file survives a power cut only after its directory is synced too. */
public final class DurableFiles {
    private DurableFiles() {}

    /** Syncs a file's content, or a directory's entries. */
    public static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Like {@link Files#createDirectories}, but also syncs the parent of each directory that was missing. */
    public static Path createDirectories(Path directory) throws IOException {
        Path absolute = directory.toAbsolutePath();
        Path existing = absolute;
        while (Files.notExists(existing)) {
            existing = existing.getParent();
        }
        Files.createDirectories(directory);
        for (Path created = absolute; !created.equals(existing); created = created.getParent()) {
            sync(created.getParent());
        }
        return directory;
    }
}
