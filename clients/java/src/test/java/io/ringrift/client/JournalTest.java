package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.client.StubAgent.Answer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalTest {
    private static final String ITEM = """
            {"work_id": "w", "status": "running", "attempt": 2, "claimed_by": "n-0", "created_at": "2026-01-01T00:00:00Z"}""";

    @TempDir
    private Path directory;

    private Journal journal(StubAgent agent) {
        Settings settings = Settings.of(Map.of(Settings.URL, agent.url(), Settings.NODE_ID, "n-0"));
        return new Journal(
                new Api(new Transport(settings, Optional.empty()), Optional.empty(), Patience.FOREVER), directory);
    }

    private static WorkItem item(String json) {
        return new WorkItem(Json.read(json.getBytes(StandardCharsets.UTF_8)));
    }

    /** Leaves the file that a worker would leave if it died while it held this item. */
    private void dieWith(WorkItem item, StubAgent agent) throws IOException {
        Journal dying = journal(agent);
        dying.add(item);
        try (Stream<Path> files = Files.list(directory)) {
            Files.copy(files.findFirst().orElseThrow(), directory.resolve(dying.prefix() + "dead"));
        }
        dying.remove(item);
    }

    @Test
    void onlyTheAttemptThatADeadWorkerHeldIsFailed() throws IOException {
        try (StubAgent agent = new StubAgent(asked -> Answer.ok(ITEM))) {
            Journal living = journal(agent);
            living.add(item(ITEM));
            journal(agent).failAbandoned();
            living.remove(item(ITEM));
            dieWith(item(ITEM.replace("\"attempt\": 2", "\"attempt\": 1")), agent);
            journal(agent).failAbandoned();
            assertThat(agent.asked()).noneMatch(asked -> asked.method().equals("POST"));

            dieWith(item(ITEM), agent);
            Files.writeString(directory.resolve(living.prefix() + "torn"), "[[\"w");
            journal(agent).failAbandoned();

            assertThat(agent.asked())
                    .filteredOn(asked -> asked.is("POST", "/work/w/fail"))
                    .singleElement()
                    .satisfies(asked ->
                            assertThat(asked.body().path("error").asText()).isEqualTo(Journal.WORKER_DIED));
            assertThat(directory).isEmptyDirectory();
        }
    }
}
