package io.ringrift.agent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

public final class Directories {
    private Directories() {}

    /** Copies a directory with its contents. The target must not exist. */
    public static void copy(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
