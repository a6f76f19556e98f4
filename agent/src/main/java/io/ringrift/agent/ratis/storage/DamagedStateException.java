package io.ringrift.agent.ratis.storage;

import java.io.IOException;

/** What this disk held of the replicated state cannot be read, and the log does not make up for it. Other voters may have it. */
public final class DamagedStateException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedStateException(String message, IOException cause) {
        super(message, cause);
    }
}
