package io.ringrift.agent.ratis.corrections;

import io.ringrift.agent.files.DurableFiles;
import io.ringrift.agent.ratis.storage.LogLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;

/**
 * Removes a log that ends before the snapshot. It is left if a follower is killed just after it has received one. Ratis
 * would keep the open segment, and refuse every later entry because of the gap.
 */
public final class OutdatedLog {
    private OutdatedLog() {}

    /** Call it when the snapshot is durable and has been read, and before Ratis opens the log. */
    public static void remove(RaftStorage storage, long snapshotIndex) throws IOException {
        List<LogSegmentPath> segments = LogSegmentPath.getLogSegmentPaths(storage);
        if (!endsBefore(segments, snapshotIndex)) {
            return;
        }
        // The oldest goes first, so that a crash leaves no gap.
        for (LogSegmentPath segment : segments) {
            Files.delete(segment.getPath());
            DurableFiles.sync(segment.getPath().getParent());
        }
    }

    private static boolean endsBefore(List<LogSegmentPath> segments, long index) {
        AtomicLong last = new AtomicLong();
        try {
            for (LogSegmentPath segment : segments.reversed()) {
                int entries = LogSegment.readSegmentFile(
                        segment.getPath().toFile(),
                        segment.getStartEnd(),
                        SizeInBytes.valueOf(LogLimits.MAX_ENTRY),
                        CorruptionPolicy.EXCEPTION,
                        null,
                        entry -> last.set(entry.getIndex()));
                if (entries > 0) {
                    return last.get() < index;
                }
            }
            return false;
        } catch (IOException damaged) {
            // Later entries could be behind the damage. Ratis reports it when it opens the log.
            return false;
        }
    }
}
