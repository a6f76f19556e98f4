package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Voters of the default profile on a machine that gives none of them a processor for a while, again and again. */
class LateLeaderIT {
    /** Three times the election timeout at which a follower stands on a machine with time to spare. */
    private static final long PAUSE_MILLIS = 300;

    /** Long enough to hear of whoever leads, and for a request to be answered. */
    private static final long BETWEEN_MILLIS = 700;

    private static final int TO_LEARN = 4;
    private static final int LEARNED = 8;

    @TempDir
    private Path directory;

    @Tag("long")
    @Test
    void leaderThatIsLateAgainAndAgainKeepsItsTerm() throws Exception {
        try (AgentCluster cluster = new AgentCluster(directory, 3, AgentCluster.DEFAULT_VOTERS).start()) {
            cluster.awaitRaft(cluster.agents());
            for (int i = 0; i < TO_LEARN; i++) {
                pauseLeader(cluster);
            }
            long term = term(cluster);

            for (int i = 0; i < LEARNED; i++) {
                pauseLeader(cluster);
            }

            assertThat(term(cluster)).as("term after %d pauses", LEARNED).isEqualTo(term);
        }
    }

    private static void pauseLeader(AgentCluster cluster) throws InterruptedException {
        AgentProcess leader = cluster.agent(cluster.awaitLeader().getString("leader"));
        leader.signal("STOP");
        Thread.sleep(PAUSE_MILLIS);
        leader.signal("CONT");
        Thread.sleep(BETWEEN_MILLIS);
    }

    private static long term(AgentCluster cluster) {
        JsonObject status = cluster.agent(cluster.awaitLeader().getString("leader"))
                .get("/raft/status")
                .orElseThrow();
        return status.getLong("term");
    }
}
