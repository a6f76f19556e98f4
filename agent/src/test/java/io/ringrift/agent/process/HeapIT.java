package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The heap of the image, by what Java itself logs of it. */
class HeapIT {
    private static final Pattern YOUNG_CAPACITY = Pattern.compile("DefNew: \\S+->\\d+K\\((\\d+)K\\)");

    @Test
    void theYoungGenerationGrowsUnderLoad(@TempDir Path directory) throws IOException {
        Map<String, String> oneVoter = new HashMap<>(AgentCluster.THREE_VOTERS);
        oneVoter.put("RAFT_VOTERS", "n-0");
        List<String> flags = new ArrayList<>(List.of("-Xms3m", "-Xlog:gc,gc+heap"));
        Files.readAllLines(Path.of("../images/agent.jvm")).stream()
                .filter(line -> line.matches("-Xmx.*|-XX:\\w*(NewSize|NewRatio|HeapFreeRatio)=.*"))
                .forEach(flags::add);
        try (AgentCluster cluster = new AgentCluster(directory, 1, oneVoter);
                ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
            AgentProcess agent = cluster.agent("n-0").startWith(flags.toArray(String[]::new));
            cluster.awaitRaft(cluster.agents());
            assertThat(youngKibibytes(agent)).isLessThan(2 << 10);

            StateClient client = new StateClient(agent);
            await().atMost(AgentCluster.PATIENCE)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        IntStream.range(0, 32)
                                .mapToObj(key -> CompletableFuture.runAsync(
                                        () -> client.put("/kv/" + key, "{\"value\": 1}")
                                                .expect(200),
                                        writers))
                                .toList()
                                .forEach(CompletableFuture::join);
                        return agent.output().contains("Pause Full (System.gc())");
                    });
            assertThat(youngKibibytes(agent)).isGreaterThan(8 << 10);
        }
    }

    private static int youngKibibytes(AgentProcess agent) {
        return YOUNG_CAPACITY
                .matcher(agent.output())
                .results()
                .map(match -> Integer.parseInt(match.group(1)))
                .toList()
                .getLast();
    }
}
