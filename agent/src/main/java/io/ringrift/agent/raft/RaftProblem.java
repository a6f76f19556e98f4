package io.ringrift.agent.raft;

import io.ringrift.agent.config.Token;
import java.util.Optional;

/**
 * Tells programs why the Raft peer does not run.
 *
 * @param cluster whose state is on a foreign disk, if the disk says so
 */
public record RaftProblem(Code code, Optional<String> cluster) {
    /** Only problems on which a program acts have a code. */
    public enum Code implements Token {
        FOREIGN_DISK,
        NEWER_STATE
    }
}
