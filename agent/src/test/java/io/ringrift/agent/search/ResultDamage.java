package io.ringrift.agent.search;

import io.ringrift.agent.process.FinishedWorkLoad;
import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.finished.io.ArchiveFile;
import io.ringrift.agent.state.model.tagged.RowSchemas;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Deletes and changes files of finished work, and remembers which results that may cost. */
final class ResultDamage {
    enum Kind {
        MISSING,
        CHANGED
    }

    private final Cluster cluster;
    private final Api api;
    private final Set<String> hit = ConcurrentHashMap.newKeySet();

    ResultDamage(Cluster cluster, Api api) {
        this.cluster = cluster;
        this.api = api;
    }

    /** Whether a file with this item was damaged at any voter. */
    boolean hasHit(String id) {
        return hit.contains(id);
    }

    /** Damages one of the newest files of a running agent, which are the likeliest to hold items that are still kept. */
    void inflict(int node, Kind kind) throws IOException {
        Run run = cluster.latestRun(node).filter(Run::isAlive).orElse(null);
        if (run == null) {
            return;
        }
        DiskImage disk = DiskImage.of(run.directory());
        List<Path> files = disk.files().keySet().stream()
                .filter(file -> ArchiveFile.numberOf(file).isPresent()
                        && file.getParent().endsWith("sm"))
                .sorted(Comparator.reverseOrder())
                .limit(3)
                .toList();
        if (files.isEmpty()) {
            return;
        }
        Path name = files.get(ThreadLocalRandom.current().nextInt(files.size()));
        byte[] content = disk.files().get(name).toByteArray();
        Set<String> ids = idsIn(content);
        if (ids.isEmpty()) {
            return;
        }
        hit.addAll(ids);
        try {
            switch (kind) {
                case MISSING -> Files.delete(run.directory().resolve(name));
                case CHANGED ->
                    Files.write(
                            run.directory().resolve(name),
                            FinishedWorkLoad.withChangedRow(content),
                            StandardOpenOption.WRITE);
            }
            cluster.journal()
                    .note("STEP   " + Cluster.name(node) + " has " + name.getFileName() + " " + kind + ", with " + ids);
            cluster.journal().coverage().count("damaged files");
        } catch (NoSuchFileException noLongerNeeded) {
            cluster.journal().note("STEP   " + name.getFileName() + " was deleted meanwhile");
        }
    }

    /** Empty for a file that is being written, or is damaged already. */
    private static Set<String> idsIn(byte[] file) {
        Set<String> ids = new HashSet<>();
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(file))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!entry.getName().endsWith(".rest")) {
                    Decoder row = new Decoder(zip.readAllBytes());
                    for (int head = 0; head < 3; head++) {
                        row.number();
                    }
                    ids.add(RowSchemas.ITEM.codec().read(row).id());
                }
            }
            return ids;
        } catch (IOException unreadable) {
            return Set.of();
        }
    }

    /** Does what the fault's message asks of the owner, at every voter. */
    void repair() {
        for (int node : hit.isEmpty() ? List.<Integer>of() : cluster.operator().voters()) {
            if (!Time.await(Convergence.PATIENCE, () -> cluster.journal().hasFailed() || isWhole(node))) {
                cluster.journal().fail(Violation.STALL, "the results at " + Cluster.name(node) + " cannot be repaired");
            }
        }
    }

    private boolean isWhole(int node) {
        Api.Answer answer = api.call(node, "POST", "/raft/repair", "");
        if (!answer.isOk()) {
            cluster.journal().note("STEP   the repair at " + Cluster.name(node) + " has failed: " + answer.body());
            return false;
        }
        JsonObject done = answer.json();
        if (done.getInteger("copied") + done.getInteger("deleted") + done.getInteger("remaining") == 0) {
            return true;
        }
        cluster.journal().coverage().count("repairs of results");
        return false;
    }
}
