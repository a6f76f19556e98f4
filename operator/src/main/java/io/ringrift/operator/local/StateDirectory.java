package io.ringrift.operator.local;

import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.RingRiftCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * Holds the agents' disks and logs, and the resource with its status.
 *
 * @param lock open for as long as this process runs
 */
record StateDirectory(Path path, boolean temporary, FileChannel lock) {
    private static final String RESOURCE = "resource.json";

    /** @param kept empty means a new temporary directory */
    static StateDirectory open(Optional<Path> kept) {
        try {
            return lock(kept);
        } catch (IOException e) {
            throw new LocalException(
                    "cannot write to " + kept.map(Path::toString).orElse("the temporary directory") + " (" + e
                            + "). Name a writable directory with --data DIR");
        }
    }

    private static StateDirectory lock(Optional<Path> kept) throws IOException {
        Path path =
                kept.isPresent() ? Files.createDirectories(kept.get()) : Files.createTempDirectory("ringrift-local-");
        FileChannel lock =
                FileChannel.open(path.resolve("local.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (lock.tryLock() == null) {
            lock.close();
            throw new LocalException("--data " + path + " is in use by another local cluster; choose another one");
        }
        return new StateDirectory(path, kept.isEmpty(), lock);
    }

    /** The resource as an earlier run left it. */
    Optional<RingRiftCluster> recorded() throws IOException {
        Path file = path.resolve(RESOURCE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        String json = Files.readString(file);
        RingRiftCluster cluster;
        try {
            cluster = Serialization.unmarshal(json, RingRiftCluster.class);
        } catch (RuntimeException e) {
            cluster = null;
        }
        if (cluster == null
                || cluster.getSpec() == null
                || cluster.getMetadata().getGeneration() == null) {
            throw new LocalException(file + " is damaged. Remove it; keys and work are stored elsewhere");
        }
        return Optional.of(cluster);
    }

    /** Nobody resumes from a temporary directory. */
    void record(RingRiftCluster cluster) {
        if (temporary) {
            return;
        }
        try {
            Path next = Files.writeString(path.resolve(RESOURCE + ".next"), Serialization.asJson(cluster));
            Files.move(next, path.resolve(RESOURCE), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
