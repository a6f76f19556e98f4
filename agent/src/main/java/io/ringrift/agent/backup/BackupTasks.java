package io.ringrift.agent.backup;

import io.ringrift.agent.state.ReplicatedState;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/** One attempt to save or restore a backup. Each returns what it has done, for the resource's status. */
final class BackupTasks {
    private static final int MAX_NAMED = 3;

    private final BackupStore store;
    private final ClusterClient cluster;
    private final InstantSource clock;

    BackupTasks(BackupStore store, ClusterClient cluster, InstantSource clock) {
        this.store = store;
        this.cluster = cluster;
        this.clock = clock;
    }

    String save(int keep) throws IOException {
        ClusterClient.Status before = cluster.status();
        if (before.awaitsRestore()) {
            throw new IOException("the replicated state is new and waits for its restore");
        }
        Path partial = store.newPartial(clock.instant());
        try {
            ClusterClient.Download download = cluster.backup();
            try (InputStream backup = download.content()) {
                BackupStore.write(backup, partial);
            }
            boolean holdsData = BackupStore.verify(partial);
            if (!cluster.status().equals(before)) {
                throw new IOException("the Raft group changed during the backup");
            }
            // A series may become empty, but never begins so: it would be the newest backup of a cluster with no data.
            if (!holdsData && store.series(before.group()).isEmpty()) {
                return "The replicated state is empty, so nothing was saved.";
            }
            Path saved = store.add(partial, before.group(), clock.instant(), keep);
            return "Saved " + store.name(saved) + " (" + Files.size(saved) + " bytes)."
                    + (download.lacking() == 0
                            ? ""
                            : " It lacks " + download.lacking()
                                    + " finished items, whose files are damaged: see the condition FaultFree.");
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /** Returns no text if the state does not wait for a restore. */
    String restore() throws IOException {
        ClusterClient.Status status = cluster.status();
        if (!status.awaitsRestore()) {
            return "";
        }
        List<String> damaged = new ArrayList<>();
        for (Path backup : store.backups()) {
            try {
                BackupStore.verify(backup);
            } catch (BackupStore.DamagedException e) {
                damaged.add(store.name(backup));
                continue;
            }
            try (InputStream content = Files.newInputStream(backup)) {
                cluster.restoreIfEmpty(content, Files.size(backup));
            }
            String skipped = damaged.isEmpty() ? "" : " Skipped as damaged: " + names(damaged) + ".";
            return "Restored " + store.name(backup) + "." + skipped + handOver(backup, status.group());
        }
        return startEmpty(status);
    }

    /** The restore has succeeded, so a failure here must not hide that. */
    private String handOver(Path backup, String group) {
        try {
            store.handOver(backup, group);
            return "";
        } catch (IOException e) {
            return " Its series could not be renamed and will not be pruned (" + e + ").";
        }
    }

    private String startEmpty(ClusterClient.Status status) throws IOException {
        List<String> files = store.finishedFiles().stream().map(store::name).toList();
        if (!files.isEmpty()) {
            throw new IOException("none of these files is a valid backup with a name like 20260102T030405.000Z.gz: "
                    + names(files) + ". Remove them to start empty");
        }
        if (status.lost()) {
            throw new IOException("the replicated state was lost, and there is no backup of it. To start empty,"
                    + " acknowledge the loss as the condition DataLoss describes");
        }
        byte[] empty = new ReplicatedState().backup().next();
        cluster.restoreIfEmpty(new ByteArrayInputStream(empty), empty.length);
        return "There was no backup, so the cluster started empty.";
    }

    private static String names(List<String> files) {
        return String.join(", ", files.subList(0, Math.min(MAX_NAMED, files.size())))
                + (files.size() > MAX_NAMED ? " and " + (files.size() - MAX_NAMED) + " more" : "");
    }
}
