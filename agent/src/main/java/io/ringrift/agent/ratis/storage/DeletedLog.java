package io.ringrift.agent.ratis.storage;

import io.ringrift.agent.files.DurableFiles;
import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.Streak;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;

/** Notices that Raft's files were deleted while the agent runs. Ratis would go on writing to those that it has open. */
public final class DeletedLog {
    /** Lets the deletion finish, and the other voters say if they have lost their logs too. */
    private static final Duration SETTLING = Duration.ofSeconds(3);

    private final RaftDirectory directory;
    private final Streak missing = new Streak();
    private volatile boolean found;

    public DeletedLog(RaftDirectory directory) {
        this.directory = directory;
    }

    /** Returns whether the log of that disk is gone. */
    public boolean check(Optional<PeerDisk> disk, Duration now) {
        found = disk.filter(directory::isDeleted).isPresent();
        missing.look(found, now);
        return found;
    }

    /** The result of the last check. Only this method may be called from any thread. */
    public boolean isFound() {
        return found;
    }

    /** Creates the directory again, and returns whether a new peer can start in it. */
    public boolean prepareReplacement(Duration now) {
        try {
            return missing.hasLasted(SETTLING, now)
                    && Files.isWritable(DurableFiles.createDirectories(directory.root()));
        } catch (IOException mountIsGone) {
            return false;
        }
    }
}
