package io.ringrift.agent.runtime.disk;

import io.ringrift.agent.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Keeps the other users of a machine out of a data directory that the agent creates. A pod's is a mounted volume. */
public final class PrivateDirectory {
    private PrivateDirectory() {}

    /** Creates the directory with mode 700, unless it exists. */
    public static void create(Path directory) {
        if (Files.exists(directory)
                || !directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return;
        }
        try {
            Path absolute = directory.toAbsolutePath().normalize();
            Path parent = DurableFiles.createDirectories(absolute.getParent());
            Files.createDirectory(
                    absolute, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            DurableFiles.sync(parent);
        } catch (IOException unwritable) {
            // WriteProbe reports it if the agent cannot write there.
        }
    }
}
