package io.ringrift.agent.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.history.StateClient.Outcome;
import io.ringrift.agent.process.AgentProcess;
import io.ringrift.agent.process.FinishedWorkLoad;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Keeps the store of finished work at its limit during a history. Large held results fill their room and wait for a
 * slow reader. Small ones that nobody reads take the rest, so the oldest are forgotten.
 */
final class FullStore {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Duration TO_CATCH_UP = Duration.ofMinutes(3);

    /** The room that is left beside held results takes many more unread ones than this. */
    private static final int NEWEST_UNREAD = 1_000;

    private final List<AgentProcess> voters;
    private final SplittableRandom random;
    private final StateClient client;
    private final Counts counts;
    private final Jobs held = new Jobs("held", 100_000, Duration.ofDays(7));
    private final Jobs unread = new Jobs("unread", 800, Duration.ZERO);
    private int collected;

    FullStore(HistoryCluster cluster, SplittableRandom random, Counts counts) {
        this.voters = cluster.voters();
        this.random = random;
        this.client = new StateClient(cluster.agents(), random);
        this.counts = counts;
    }

    void fill() {
        int ran;
        do {
            ran = held.run(200);
        } while (ran > 0);
        assertThat(stats(client, "by=type")
                        .getJsonObject("types")
                        .getJsonObject(held.type)
                        .getInteger("waiting_for_room"))
                .isPositive();
        while (unread.completedAt(client) >= unread.accepted.size()) {
            assertThat(unread.run(500)).isPositive();
        }
        System.out.printf(
                "the store is full: %d held results, and %d others%n", held.accepted.size(), unread.accepted.size());
    }

    void keepFull(BooleanSupplier goesOn) {
        while (goesOn.getAsBoolean()) {
            counts.note("results into a full store", unread.run(30));
            JsonObject oldest = JsonObject.of("work_ids", JsonArray.of(held.accepted.get(collected)));
            collected += success(client.once("POST", "/work-bulk/acknowledge", oldest.encode()))
                            .isPresent()
                    ? 1
                    : 0;
            counts.note("held results after a wait", held.run(1));
            LockSupport.parkNanos(300_000_000);
        }
    }

    /** Every voter must have the same items with the right results, among them all that could not be forgotten. */
    void check() {
        // The next one may have been collected by a request that got no answer.
        held.check(held.accepted.subList(collected + 1, held.accepted.size()));
        unread.check(unread.accepted.subList(unread.accepted.size() - NEWEST_UNREAD, unread.accepted.size()));
    }

    private Optional<JsonObject> post(String path, Object body) {
        return success(client.untilKnown(
                "POST", path, body.toString(), UUID.randomUUID().toString(), PATIENCE));
    }

    private static Optional<JsonObject> success(Outcome outcome) {
        return outcome instanceof Outcome.Answered(int status, JsonObject answer) && status < 300
                ? Optional.of(answer)
                : Optional.empty();
    }

    private static JsonObject stats(StateClient from, String query) {
        return get(from, "/work/stats?" + query);
    }

    private static JsonObject get(StateClient from, String path) {
        Outcome outcome = from.untilAnswered(path);
        if (outcome instanceof Outcome.Answered(int status, JsonObject answer) && status == 200) {
            return answer;
        }
        throw new IllegalStateException("GET " + path + ": " + outcome);
    }

    private static List<JsonObject> objects(Optional<JsonObject> answer, String field) {
        return answer.stream()
                .flatMap(some -> some.getJsonArray(field).stream())
                .map(JsonObject.class::cast)
                .toList();
    }

    /** The jobs of one type. */
    private final class Jobs {
        private final String type;
        private final int bytes;
        private final Duration hold;

        /** The ids whose results were accepted, in that order. */
        private final List<String> accepted = new ArrayList<>();

        Jobs(String type, int bytes, Duration hold) {
            this.type = type;
            this.bytes = bytes;
            this.hold = hold;
        }

        /** Adds items, and completes all that can be claimed. Returns the number of those. */
        int run(int count) {
            int before = accepted.size();
            JsonObject item = JsonObject.of("work_type", type, "hold_seconds", hold.toSeconds());
            post(
                    "/work",
                    new JsonArray(IntStream.range(0, count).mapToObj(_ -> item).toList()));
            for (List<JsonObject> claimed = claim(); !claimed.isEmpty(); claimed = claim()) {
                complete(claimed);
            }
            return accepted.size() - before;
        }

        private List<JsonObject> claim() {
            int max = Math.min(32, 900_000 / bytes);
            return objects(
                    post("/work/claim", JsonObject.of("node_id", type, "work_types", JsonArray.of(type), "max", max)),
                    "items");
        }

        private void complete(List<JsonObject> claimed) {
            JsonArray reports = new JsonArray();
            for (JsonObject item : claimed) {
                String id = item.getString("work_id");
                reports.add(JsonObject.of(
                        "work_id",
                        id,
                        "node_id",
                        type,
                        "attempt",
                        item.getInteger("attempt"),
                        "result",
                        FinishedWorkLoad.result(id, bytes)));
            }
            if (success(client.once("POST", "/work-bulk/complete", reports.encode()))
                    .filter(answer -> answer.getJsonArray("refused").isEmpty())
                    .isPresent()) {
                claimed.forEach(item -> accepted.add(item.getString("work_id")));
            }
        }

        int completedAt(StateClient from) {
            return stats(from, "type=" + type).getInteger("completed");
        }

        void check(List<String> needed) {
            Set<Set<String>> copies = new HashSet<>();
            for (AgentProcess voter : voters) {
                StateClient one = new StateClient(List.of(voter), random);
                await().pollInSameThread()
                        .atMost(TO_CATCH_UP)
                        .ignoreExceptions()
                        .until(() ->
                                stats(one, "consistency=stale&type=" + type).getInteger("completed")
                                        == completedAt(client));
                Set<String> copy = readCopy(one);
                assertThat(needed.stream().filter(id -> !copy.contains(id)))
                        .as("%s results that %s lacks", type, voter.nodeId())
                        .isEmpty();
                counts.note("results compared at voters", copy.size());
                copies.add(copy);
            }
            assertThat(copies.size())
                    .as("different sets of %s results among the voters", type)
                    .isOne();
        }

        private Set<String> readCopy(StateClient voter) {
            Set<String> ids = new HashSet<>();
            String path = "/work?consistency=stale&status=completed&limit=1000&type=" + type;
            for (String after = ""; after != null; ) {
                JsonObject page = get(voter, after.isEmpty() ? path : path + "&after=" + after);
                for (JsonObject item : objects(Optional.of(page), "items")) {
                    String id = item.getString("work_id");
                    assertThat(item.getString("result")).as(id).isEqualTo(FinishedWorkLoad.result(id, bytes));
                    ids.add(id);
                }
                after = page.getString("next");
            }
            return ids;
        }
    }
}
