package io.ringrift.agent.ratis.storage;

import io.ringrift.agent.files.DurableFiles;
import io.ringrift.agent.files.SyncingOutputStream;
import io.ringrift.agent.state.Snapshot;
import io.ringrift.agent.state.finished.Archive;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestOutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;

/**
 * Where snapshots lie, and which is the newest that is whole: Ratis asks that before every append to every follower. Thread-safe.
 */
public final class SnapshotFiles extends SimpleStateMachineStorage {
    /** Syncing a large snapshot at once would make the log's syncs wait for all of it. */
    private static final long SYNC_BYTES = Archive.BATCH_BYTES;

    private Path directory;
    private volatile SnapshotArchive archive;
    private volatile SingleFileSnapshotInfo latest;

    @Override
    public void init(RaftStorage storage) throws IOException {
        directory = storage.getStorageDir().getStateMachineDir().toPath();
        Files.createDirectories(directory);
        super.init(storage);
    }

    void sendWith(SnapshotArchive finished) {
        archive = finished;
    }

    /** Returns what a follower has to be sent for this snapshot. */
    public SnapshotArchive.Transfer transfer(SnapshotInfo snapshot) throws IOException {
        return archive.transfer(snapshot);
    }

    /** Null: there is none. */
    @Override
    public SingleFileSnapshotInfo getLatestSnapshot() {
        return latest;
    }

    /** What there is, whole or not, the newest first. */
    List<SingleFileSnapshotInfo> newestFirst() throws IOException {
        List<SingleFileSnapshotInfo> found = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            files.forEach(file -> {
                Matcher name = SNAPSHOT_REGEX.matcher(file.getFileName().toString());
                if (name.matches()) {
                    found.add(new SingleFileSnapshotInfo(
                            new FileInfo(file, null), Long.parseLong(name.group(1)), Long.parseLong(name.group(2))));
                }
            });
        }
        found.sort(Comparator.comparingLong(SingleFileSnapshotInfo::getIndex).reversed());
        return found;
    }

    /** Takes this one, which was read whole, for the newest; those that are newer go. */
    void use(SingleFileSnapshotInfo whole) throws IOException {
        for (SingleFileSnapshotInfo damaged : newestFirst()) {
            if (damaged.getIndex() > whole.getIndex()) {
                remove(damaged);
            }
        }
        // A follower that is sent the snapshot compares it; the file beside it may be missing after a crash.
        Path file = whole.getFile().getPath();
        MD5Hash digest = MD5FileUtil.computeMd5ForFile(file.toFile());
        synchronized (this) {
            latest = new SingleFileSnapshotInfo(new FileInfo(file, digest), whole.getTermIndex());
        }
    }

    /** Written beside, synced, then moved to its place: a crash at any moment leaves a whole one. Where it fails nothing is left of it. */
    void write(TermIndex applied, Snapshot content) throws IOException {
        File file = getSnapshotFile(applied.getTerm(), applied.getIndex());
        Path written = directory.resolve(file.getName() + GroupDirectory.WRITING);
        try {
            MD5Hash digest;
            try (FileOutputStream bytes = new FileOutputStream(written.toFile());
                    DigestOutputStream out = new DigestOutputStream(
                            new BufferedOutputStream(new SyncingOutputStream(bytes.getChannel(), SYNC_BYTES), 64 << 10),
                            MD5FileUtil.newMD5())) {
                content.writeTo(out::write);
                out.flush();
                bytes.getFD().sync();
                digest = MD5Hash.newInstance(out.getMessageDigest().digest());
            }
            Files.move(written, file.toPath(), StandardCopyOption.ATOMIC_MOVE);
            MD5FileUtil.saveMD5File(file, digest);
            DurableFiles.sync(directory);
            written(new SingleFileSnapshotInfo(new FileInfo(file.toPath(), digest), applied));
        } finally {
            Files.deleteIfExists(written);
        }
    }

    /** A leader may have sent a newer one meanwhile. */
    private synchronized void written(SingleFileSnapshotInfo snapshot) {
        if (latest == null || latest.getIndex() < snapshot.getIndex()) {
            latest = snapshot;
        }
    }

    /** Removes all but so many, the newest ones. */
    void keep(int count) throws IOException {
        for (SingleFileSnapshotInfo old : newestFirst().stream().skip(count).toList()) {
            remove(old);
        }
    }

    private static void remove(SingleFileSnapshotInfo snapshot) throws IOException {
        Path file = snapshot.getFile().getPath();
        Files.deleteIfExists(file);
        Files.deleteIfExists(file.resolveSibling(file.getFileName() + MD5FileUtil.MD5_SUFFIX));
    }

    /** How many are kept follows from the disk, not from Ratis' settings. */
    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy ignored) {}
}
