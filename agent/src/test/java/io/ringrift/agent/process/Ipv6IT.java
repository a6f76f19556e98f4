package io.ringrift.agent.process;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster without IPv4, in networks of its own. */
@Tag("root")
class Ipv6IT {
    @TempDir
    private Path directory;

    @Test
    void agentsMeetElectAndServe() throws Exception {
        OwnNetwork.run(Ipv6Run.class, directory);
    }
}
