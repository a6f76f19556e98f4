package io.ringrift.operator.local;

import io.ringrift.operator.api.Modes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;

/** The watched file. An existing one is never written. */
final class ManifestFile {
    private static final int MAX_BYTES = 1 << 20;

    private final Path path;
    private Optional<FileTime> seen;
    private Optional<FileTime> taken;

    ManifestFile(Path path) {
        this.path = path;
        this.seen = modified();
        this.taken = seen;
    }

    /** The user's file, or else one in the state directory, which by default gives a queue as soon as possible. */
    static ManifestFile of(Options options, StateDirectory state) throws IOException {
        Path path = options.file().orElse(state.path().resolve("cluster.yaml"));
        if (options.file().isEmpty() && !Files.exists(path)) {
            Files.writeString(path, """
                    # Save this file to change the running cluster.
                    apiVersion: ringrift.io/v1alpha1
                    kind: RingRiftCluster
                    metadata:
                      name: local
                    spec:
                      stage: %d
                      replicas: %d
                    """.formatted(
                    options.stage().orElse(Modes.LAST_STAGE), options.replicas().orElse(1)));
        }
        return new ManifestFile(path);
    }

    Path path() {
        return path;
    }

    Manifest read() {
        try {
            if (!Files.isRegularFile(path) || Files.size(path) > MAX_BYTES) {
                throw new LocalException("it must be a file of at most 1 MiB");
            }
            return Manifest.parse(new String(Files.readAllBytes(path), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new LocalException(path + " cannot be read: " + e);
        } catch (LocalException e) {
            throw new LocalException(path + ": " + e.getMessage());
        }
    }

    /** True once for each save, at the second call after it, so that the editor has finished writing. */
    boolean wasSaved() {
        Optional<FileTime> before = seen;
        seen = modified();
        if (!seen.equals(before) || seen.equals(taken)) {
            return false;
        }
        taken = seen;
        return true;
    }

    private Optional<FileTime> modified() {
        try {
            return Optional.of(Files.getLastModifiedTime(path));
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
