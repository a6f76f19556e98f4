package io.ringrift.agent.process;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pods without volumes that are deleted one after the other. */
@Tag("root")
class LeavingPodsIT {
    @TempDir
    private Path directory;

    @Test
    void theVoterThatStaysHasEverything() throws Exception {
        OwnNetwork.run(LeavingPodsRun.class, directory);
    }
}
