package io.ringrift.agent.ratis.corrections;

import io.ringrift.agent.files.DurableFiles;
import io.ringrift.agent.state.finished.io.ArchiveFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;

/**
 * Syncs each file of a snapshot as soon as it is whole. Ratis syncs none, and syncing hundreds of megabytes at the end
 * would outlast the leader's patience, and fill the pod's memory with unwritten pages until then.
 */
final class ReceivedFiles {
    private ReceivedFiles() {}

    /** Call it after Ratis has taken the request. */
    static void sync(RaftServer.Division follower, InstallSnapshotRequestProto request) throws IOException {
        Path received = follower.getRaftStorage()
                .getStorageDir()
                .getTmpDir()
                .toPath()
                .resolve("snapshot-" + request.getSnapshotChunk().getRequestId());
        for (FileChunkProto chunk : request.getSnapshotChunk().getFileChunksList()) {
            Path file = received.resolve(Path.of(chunk.getFilename()).getFileName());
            if (chunk.getDone() && Files.exists(file)) {
                DurableFiles.sync(file);
                // Nothing reads this checksum, and each would cost a sync at the end.
                if (ArchiveFile.numberOf(file).isPresent()) {
                    Files.deleteIfExists(file.resolveSibling(file.getFileName() + ".md5"));
                }
            }
        }
    }
}
