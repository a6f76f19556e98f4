package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Lets a restarted worker end the claims of its dead predecessor, which would otherwise last for a whole lease. Thread-safe.
 *
 * <p>Several workers may share a node id, so the id alone proves nothing. Each worker lists what it holds in a file that it
 * keeps locked, and the kernel unlocks it when the worker dies. In a pod, /dev/shm outlives the restart of a container.
 */
final class Journal {
    static final String WORKER_DIED =
            "its worker died, for example of SIGKILL or for lack of memory, and was started again";

    private static final String PREFIX = "ringrift-java-claims.";
    /** A process loses its lock on a file if it opens and closes that file again, so it must know its own. */
    private static final String PROCESS = UUID.randomUUID().toString();

    private final Api api;
    private final Path directory;
    private final Set<List<String>> held = new HashSet<>();
    /** Both are null while nothing is held. */
    private Path path;

    private FileChannel file;

    Journal(Api api, Path directory) {
        this.api = api;
        this.directory = directory;
    }

    static Path defaultDirectory() {
        Path shared = Path.of("/dev/shm");
        return Files.isWritable(shared) ? shared : Path.of(System.getProperty("java.io.tmpdir"));
    }

    synchronized void add(WorkItem item) {
        held.add(entry(item));
        write();
    }

    synchronized void remove(WorkItem item) {
        if (held.remove(entry(item))) {
            write();
        }
    }

    /** Fails the attempts that dead workers of this node and machine still hold. */
    void failAbandoned() {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, prefix() + "*")) {
            for (Path other : files) {
                if (!other.getFileName().toString().contains(PROCESS)) {
                    failAbandoned(other);
                }
            }
        } catch (IOException unreadable) {
            Log.write(Level.DEBUG, "Cannot read the claims of earlier workers: " + unreadable);
        }
    }

    /** One machine may work for several clusters under the same node id. */
    String prefix() {
        return PREFIX + api.nodeId() + "."
                + Integer.toHexString(api.transport().urls().hashCode()) + ".";
    }

    private void failAbandoned(Path other) {
        try (FileChannel opened = FileChannel.open(other, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            if (opened.tryLock() != null && Files.getOwner(other).equals(user())) {
                Json.elements(Json.read(Files.readAllBytes(other))).forEach(this::failIfHeld);
                Files.delete(other);
            }
        } catch (IOException | RingRiftException | IllegalStateException unusable) {
            Log.write(Level.DEBUG, other + " was skipped: " + unusable);
        }
    }

    /** In a container the user may have no name, so it is read from a file that it has made. */
    private Object user() throws IOException {
        Path probe = Files.createTempFile(directory, ".ringrift", "");
        try {
            return Files.getOwner(probe);
        } finally {
            Files.delete(probe);
        }
    }

    private void failIfHeld(JsonNode entry) {
        find(entry.path(0).asText())
                .map(WorkItem::new)
                .filter(item -> Json.tree(entry(item)).equals(entry))
                .filter(item -> item.status().equals("claimed") || item.status().equals("running"))
                .ifPresent(item -> {
                    Log.write(
                            Level.WARNING,
                            item.label()
                                    + " was claimed by a worker that crashed on this node. The attempt counts as failed.");
                    new WorkQueue(api).fail(item, WorkFailure.retry(WORKER_DIED));
                });
    }

    private Optional<JsonNode> find(String id) {
        try {
            return api.find("/work/" + Api.segment(id));
        } catch (ApiException refused) {
            // A limited token may not read an item that another worker has claimed since.
            if (refused.is("FORBIDDEN")) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    private static List<String> entry(WorkItem item) {
        return List.of(
                item.id(),
                Integer.toString(item.attempt()),
                item.json().path("created_at").asText(),
                item.claimedBy().orElse(""));
    }

    /** If the file cannot be written, claims still end with their leases. */
    private void write() {
        try {
            if (held.isEmpty()) {
                delete();
                return;
            }
            if (file == null) {
                create();
            }
            byte[] content = Json.write(held);
            file.write(ByteBuffer.wrap(content), 0);
            file.truncate(content.length);
        } catch (IOException unwritable) {
            Log.write(Level.DEBUG, "Cannot record this worker's claims: " + unwritable);
        }
    }

    /** The file gets its name only once it is locked. */
    private void create() throws IOException {
        Path made = Files.createTempFile(directory, ".ringrift", "");
        path = made;
        file = FileChannel.open(made, StandardOpenOption.WRITE);
        file.lock();
        path = Files.move(made, directory.resolve(prefix() + PROCESS + "." + UUID.randomUUID()));
    }

    private void delete() throws IOException {
        try (FileChannel closing = file) {
            file = null;
            if (closing != null) {
                Files.deleteIfExists(path);
            }
        }
    }
}
