package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All agents start again with none of the former voters in RAFT_VOTERS. */
class ReplacedVotersIT {
    private static final String KEY = "/kv/kept";

    @TempDir
    private Path root;

    @Tag("long")
    @Test
    void theOthersGoOnFromTheirLogAndBack() {
        with("n-0,n-1,n-2", cluster -> {
            cluster.awaitRaft(cluster.agents());
            assertThat(cluster.agents().getLast().code("PUT", KEY, "{\"value\":1}"))
                    .isEqualTo(200);
        });
        with("n-3", cluster -> {
            cluster.awaitVoters(List.of("n-3"));
            assertThat(value(cluster)).isEqualTo(1);
            assertThat(cluster.agents().getFirst().code("PUT", KEY, "{\"value\":2}"))
                    .isEqualTo(200);
        });
        // Three disks hold an old log, and together they would be a majority of what it names.
        with("n-0,n-1,n-2", cluster -> {
            cluster.awaitVoters(List.of("n-0", "n-1", "n-2"));
            assertThat(value(cluster)).isEqualTo(2);
        });
    }

    private static int value(AgentCluster cluster) {
        JsonObject read = cluster.agents().getFirst().get(KEY).orElseThrow();
        assertThat(read.fieldNames()).as(read.encode()).contains("value");
        return read.getInteger("value");
    }

    private void with(String voters, Consumer<AgentCluster> steps) {
        Map<String, String> environment = new HashMap<>(AgentCluster.THREE_VOTERS);
        environment.put("RAFT_VOTERS", voters);
        try (AgentCluster cluster = new AgentCluster(root, 4, environment)) {
            cluster.start();
            steps.accept(cluster);
        }
    }
}
