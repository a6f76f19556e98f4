package io.ringrift.agent.ratis.storage;

import io.ringrift.agent.election.Epochs;
import io.ringrift.agent.raft.LogEnd;
import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.authority.RaftAuthority;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.backup.StateHeap;
import io.ringrift.agent.state.model.SlowSteps;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.util.SizeInBytes;

/**
 * What is left of a Raft group on this disk: its last snapshot and every whole entry behind that, committed or not, for whoever could tell is gone. Blocks on the disk,
 * and holds the directory's lock while it reads, so its peer must not run.
 */
final class GroupRemains {
    private final SnapshotKeeper snapshots = keeper();
    private final ReplicatedState state =
            new ReplicatedState(StateHeap.unlimited(), SlowSteps.DIRECT, snapshots.archive());
    private TermIndex last = TermIndex.valueOf(0, -1);
    private boolean lacksBeginning;

    private GroupRemains() {}

    /**
     * Reads a group's directory.
     *
     * @throws DamagedStateException what it held is not there any more
     * @throws io.ringrift.agent.state.NewerEntryException a newer agent wrote it
     */
    static GroupRemains read(Path group) throws IOException {
        GroupRemains remains = new GroupRemains();
        try (RaftStorage storage = open(group)) {
            // The archive is not resumed, so what the log adds to it stays in the heap.
            remains.snapshots.open(storage);
            remains.snapshots.load(remains::load);
            for (LogSegmentPath segment : LogSegmentPath.getLogSegmentPaths(storage)) {
                LogSegment.readSegmentFile(
                        segment.getPath().toFile(),
                        segment.getStartEnd(),
                        SizeInBytes.valueOf(LogLimits.MAX_ENTRY),
                        CorruptionPolicy.WARN_AND_RETURN,
                        null,
                        remains::add);
            }
        }
        if (remains.lacksBeginning) {
            throw new DamagedStateException("the snapshot before the log's first entry is missing", null);
        }
        return remains;
    }

    /** Adds what was read to what the disk remembers. */
    PeerDisk describe(PeerDisk disk) {
        var end = new LogEnd(disk.incarnation(), last.getTerm(), last.getIndex(), state.nowMillis());
        return new PeerDisk(
                disk.self(), disk.incarnation(), disk.founders(), Optional.of(end), disk.origin(), state.isUnused());
    }

    /**
     * Makes a directory in which the next group begins with this state, at the same entry and in the same term. Nobody leads under its epoch, so that whoever is elected
     * knows that voters of the former group may have gone on.
     */
    void writeTo(Path group) throws IOException {
        if (state.epoch() > 0) {
            state.apply(ReplicatedState.begin(Epochs.nextOfRaft(state.epoch()), RaftAuthority.NOBODY));
        }
        try (RaftStorage storage = open(group)) {
            storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(last.getTerm(), null));
            SnapshotKeeper next = keeper();
            next.open(storage);
            next.archive().resume();
            next.write(last, state.checkpoint(), next.archive().mark());
        }
    }

    private StateSize load(Path snapshot, TermIndex index) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(snapshot))) {
            state.readSnapshot(in::read);
        }
        last = index;
        return StateSize.of(state);
    }

    private void add(LogEntryProto entry) {
        lacksBeginning |= last.getIndex() < 0 && entry.getIndex() > 0;
        // What follows on a damaged entry cannot be used.
        if (entry.getIndex() != last.getIndex() + 1) {
            return;
        }
        if (entry.hasStateMachineLogEntry()) {
            state.apply(entry.getStateMachineLogEntry().getLogData().toByteArray());
        }
        last = TermIndex.valueOf(entry);
    }

    private static RaftStorage open(Path group) throws IOException {
        RaftStorage storage = StorageImplUtils.newRaftStorage(
                group.toFile(),
                SizeInBytes.valueOf(0),
                RaftStorage.StartupOption.RECOVER,
                CorruptionPolicy.WARN_AND_RETURN);
        storage.initialize();
        return storage;
    }

    private static SnapshotKeeper keeper() {
        return new SnapshotKeeper(index -> {}, () -> true, () -> Long.MAX_VALUE);
    }
}
