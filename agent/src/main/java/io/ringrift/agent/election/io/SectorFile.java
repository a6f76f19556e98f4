package io.ringrift.agent.election.io;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ringrift.agent.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A short ASCII text that is overwritten in place, so that a write needs no free block or inode.
 *
 * <p>A crash leaves the old text or the new one: the file keeps its size, and lies within one sector, which a disk
 * writes whole or not at all. The text is padded with spaces, which JSON's readers ignore. Not thread-safe.
 */
final class SectorFile {
    private static final int SIZE = 256;

    private final Path file;
    private final Path directory;

    /** False at first, because an earlier run may have ended just after its rename. */
    private boolean nameIsDurable;

    SectorFile(Path directory, String name) {
        this.directory = directory;
        this.file = directory.resolve(name);
    }

    void write(String text) throws IOException {
        String padded = text + " ".repeat(SIZE - text.length());
        if (Files.isWritable(file) && Files.size(file) <= SIZE) {
            overwrite(padded);
        } else {
            replace(padded);
        }
        if (!nameIsDurable) {
            DurableFiles.sync(directory);
            nameIsDurable = true;
        }
    }

    private void overwrite(String padded) throws IOException {
        try (FileChannel channel = FileChannel.open(file, WRITE)) {
            int size = (int) channel.size();
            if (size < SIZE) {
                // Agents before 0.7.0 did not pad. A size reaches the disk apart from the data, so it goes first.
                store(channel, size, " ".repeat(SIZE - size));
            }
            store(channel, 0, padded);
        }
    }

    private void replace(String padded) throws IOException {
        DurableFiles.createDirectories(directory);
        Path written = Path.of(file + ".tmp");
        Files.deleteIfExists(written);
        try (FileChannel channel = FileChannel.open(written, CREATE_NEW, WRITE)) {
            store(channel, 0, padded);
        }
        nameIsDurable = false;
        Files.move(written, file, ATOMIC_MOVE);
    }

    private static void store(FileChannel channel, int offset, String text) throws IOException {
        ByteBuffer bytes = StandardCharsets.US_ASCII.encode(text);
        while (bytes.hasRemaining()) {
            channel.write(bytes, offset + bytes.position());
        }
        channel.force(false);
    }
}
