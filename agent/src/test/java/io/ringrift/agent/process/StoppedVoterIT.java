package io.ringrift.agent.process;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A voter whose process stands still takes connections, and what is sent to it until its buffers are full. */
@Tag("long")
@Tag("root")
class StoppedVoterIT {
    @TempDir
    private Path directory;

    @Test
    void aVoterThatStandsStillHoldsUpNeitherWritesNorHandOver() throws Exception {
        OwnNetwork.run(StoppedVoterRun.class, directory);
    }
}
