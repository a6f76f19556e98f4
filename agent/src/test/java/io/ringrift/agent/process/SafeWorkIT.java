package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Work with one attempt, at three voters that are cordoned, stopped and killed. Each test has a type of its own. */
class SafeWorkIT {
    @TempDir
    private static Path root;

    private static AgentCluster cluster;

    @BeforeAll
    static void start() {
        cluster = new AgentCluster(root, 3, AgentCluster.THREE_VOTERS).start();
        cluster.awaitRaft(cluster.agents());
    }

    @AfterAll
    static void end() {
        cluster.close();
    }

    private static AgentProcess leader() {
        return cluster.agent(cluster.awaitLeader().getString("leader"));
    }

    private static AgentProcess otherThan(AgentProcess agent) {
        return cluster.agents().stream()
                .filter(other -> !other.equals(agent))
                .findFirst()
                .orElseThrow();
    }

    /** Repeats a read while the leader changes. */
    private static JsonObject awaitWork(StateClient client, String id, String status) {
        return await().atMost(AgentCluster.PATIENCE)
                .ignoreExceptions()
                .until(() -> client.get("/work/" + id).json(), item -> status.equals(item.getString("status")));
    }

    private static void awaitMember(AgentProcess member, String state) {
        await().atMost(AgentCluster.PATIENCE)
                .ignoreExceptions()
                .until(() -> leader().get("/members").orElseThrow().getJsonArray("members").stream()
                        .map(JsonObject.class::cast)
                        .anyMatch(seen -> member.nodeId().equals(seen.getString("node_id"))
                                && state.equals(seen.getString("state"))));
    }

    @Test
    void aWaitingClaimOfACordonedNodeIsServedWhenTheCordonEnds() throws Exception {
        StateClient client = new StateClient(otherThan(leader()));
        client.startWork("busy", "w");
        assertThat(client.post("/members/w/cordon", "{\"if_idle\": true}")
                        .expect(409)
                        .getJsonObject("details")
                        .getInteger("held"))
                .isEqualTo(1);
        assertThat(client.post("/members/w/cordon", "")
                        .expect(200)
                        .getJsonArray("work")
                        .getJsonObject(0)
                        .getString("work_id"))
                .isEqualTo("busy");
        CompletableFuture<StateClient.Answer> claim = CompletableFuture.supplyAsync(() ->
                client.post("/work/claim", "{\"node_id\": \"w\", \"work_types\": [\"next\"], \"wait_seconds\": 30}"));
        client.post("/work", "{\"work_id\": \"next\", \"work_type\": \"next\"}").expect(201);

        assertThat(client.post(
                                "/work/busy/complete",
                                "{\"node_id\": \"w\", \"attempt\": 1, \"next_types\": [\"next\"]}")
                        .expect(200)
                        .getValue("next"))
                .isNull();
        assertThat(client.get("/members/work")
                        .expect(200)
                        .getJsonArray("nodes")
                        .getJsonObject(0)
                        .getMap())
                .containsEntry("node_id", "w")
                .containsEntry("cordoned", true)
                .containsEntry("held", 0);
        assertThat(client.get("/work/next").expect(200).getString("pending_reason"))
                .isEqualTo("no_worker");
        assertThat(claim).isNotDone();

        client.delete("/members/w/cordon").expect(200);
        assertThat(claim.get(20, TimeUnit.SECONDS).expect(200).getJsonArray("items"))
                .hasSize(1);
        client.post("/work/next/fail", "{\"node_id\": \"w\", \"attempt\": 1, \"retry\": false}")
                .expect(200);
    }

    @Test
    void workIsGivenBackPausedAndRetried() {
        AgentProcess leader = leader();
        StateClient client = new StateClient(otherThan(leader));
        client.startWork("steps", "w");
        client.post("/work", "{\"work_id\": \"after\", \"work_type\": \"after\", \"depends_on\": [\"steps\"]}")
                .expect(201);
        for (int repeat = 0; repeat < 2; repeat++) {
            assertThat(client.send(
                                    "POST",
                                    "/work/steps/release",
                                    "{\"node_id\": \"w\", \"attempt\": 1}",
                                    "Idempotency-Key",
                                    "once")
                            .expect(200)
                            .getMap())
                    .containsEntry("status", "pending")
                    .containsEntry("attempts", 0)
                    .containsEntry("interruptions", 1);
        }

        client.post("/work-types/steps/pause", "").expect(200);
        client.put("/work-types/steps/limit", "{\"limit\": 0}").expect(200);
        assertThat(client.get("/work?type=steps")
                        .expect(200)
                        .getJsonArray("items")
                        .getJsonObject(0)
                        .getString("pending_reason"))
                .isEqualTo("paused");
        client.delete("/work-types/steps/pause").expect(200);
        assertThat(client.get("/work/steps").expect(200).getString("pending_reason"))
                .isEqualTo("limit");
        assertThat(client.get("/work/after").expect(200).getString("pending_message"))
                .isEqualTo("waits for work steps");
        assertThat(client.get("/work/stats?by=type")
                        .expect(200)
                        .getJsonObject("types")
                        .getJsonObject("after")
                        .getInteger("not_yet"))
                .isEqualTo(1);
        assertThat(leader.text("/metrics").orElseThrow())
                .contains("ringrift_work_items{status=\"claimable\",type=\"steps\"} 1.0");

        client.post("/work/steps/cancel", "").expect(200);
        assertThat(client.post("/work/steps/retry", "").expect(200).getJsonArray("retried"))
                .containsExactly("steps", "after");
    }

    @Test
    void workSurvivesACrashOfTheLeadingAgentBesideItsWorker() {
        AgentProcess agent = leader();
        StateClient client = new StateClient(agent);
        client.startWork("crash", agent.nodeId());
        client.post("/work", "{\"work_id\": \"plain\", \"work_type\": \"plain\"}")
                .expect(201);
        client.post("/work/claim", "{\"node_id\": \"" + agent.nodeId() + "\", \"work_types\": [\"plain\"]}")
                .expect(200);
        client.post("/members/" + agent.nodeId() + "/cordon", "").expect(200);

        agent.kill();
        StateClient other = new StateClient(otherThan(agent));
        awaitWork(other, "plain", "pending");
        await().during(Duration.ofSeconds(4))
                .atMost(AgentCluster.PATIENCE)
                .until(() -> "running".equals(other.get("/work/crash").json().getString("status")));
        agent.start();
        awaitMember(agent, "ALIVE");

        client.post("/work/crash/complete", "{\"node_id\": \"" + agent.nodeId() + "\", \"attempt\": 1}")
                .expect(200);
        assertThat(client.get("/members/" + agent.nodeId() + "/cordon")
                        .expect(200)
                        .getBoolean("cordoned"))
                .isTrue();
        client.delete("/members/" + agent.nodeId() + "/cordon").expect(200);
    }

    @Test
    void workOfASilentHostReturnsLongBeforeItsLeaseEnds() {
        AgentProcess leader = leader();
        AgentProcess silent = otherThan(leader);
        StateClient client = new StateClient(leader);
        client.startWork("silent", silent.nodeId());
        silent.signal("STOP");
        try {
            assertThat(awaitWork(client, "silent", "failed").getString("error")).contains("is gone");
        } finally {
            silent.signal("CONT");
        }
        awaitMember(silent, "ALIVE");
    }

    @Test
    void aLockGoesToThoseWhoWaitInTheirOrderWhateverItsHolderDoes() {
        LockRound round = await().atMost(AgentCluster.PATIENCE)
                .pollInSameThread()
                .until(SafeWorkIT::passLockAround, each -> each.isCorrect() || !each.stalled());
        assertThat(round).matches(LockRound::isCorrect);
    }

    /**
     * The tokens are in the order of the requests, and the duration begins with the first release. An agent that stalls
     * for a second loses its turn, so only a stall that other requests saw too excuses a round.
     */
    private record LockRound(List<Long> tokens, Duration duration, boolean stalled) {
        boolean isCorrect() {
            return duration.compareTo(Duration.ofSeconds(10)) < 0
                    && tokens.equals(tokens.stream().sorted().toList());
        }
    }

    /** Whether a read at this agent is slow before {@code end}. A write could replace a lost wake-up. */
    private static boolean stalls(AgentProcess agent, CompletableFuture<?> end) {
        StateClient client = new StateClient(agent);
        while (!end.isDone()) {
            long began = System.nanoTime();
            client.get("/kv/probe?consistency=stale");
            if (SwimCluster.since(began).toMillis() > 400) {
                return true;
            }
        }
        return false;
    }

    /** One request waits at each agent, and the holder asks again right after its release. */
    private static LockRound passLockAround() {
        AgentProcess leader = leader();
        awaitWaiting(leader, 0);
        StateClient holder = new StateClient(leader);
        long token = holder.post("/locks/l/acquire", "{\"owner\": \"holder\"}")
                .expect(200)
                .getLong("token");
        List<CompletableFuture<Long>> tokens = new ArrayList<>();
        List<CompletableFuture<Boolean>> stalls = new ArrayList<>();
        long released;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (AgentProcess agent : cluster.agents()) {
                tokens.add(CompletableFuture.supplyAsync(
                        () -> lockAndUnlock(new StateClient(agent), agent.nodeId(), 30)
                                .orElseThrow(),
                        threads));
                awaitWaiting(leader, tokens.size());
            }
            var end = CompletableFuture.allOf(tokens.toArray(CompletableFuture[]::new));
            for (AgentProcess agent : cluster.agents()) {
                stalls.add(CompletableFuture.supplyAsync(() -> stalls(agent, end), threads));
            }
            released = System.nanoTime();
            holder.post("/locks/l/release", "{\"owner\": \"holder\", \"token\": " + token + "}")
                    .expect(200);
            long again = lockAndUnlock(holder, "holder", 0)
                    .or(() -> lockAndUnlock(holder, "holder", 30))
                    .orElseThrow();
            tokens.add(CompletableFuture.completedFuture(again));
        }
        return new LockRound(
                tokens.stream().map(CompletableFuture::join).toList(),
                SwimCluster.since(released),
                stalls.stream().anyMatch(CompletableFuture::join));
    }

    private static void awaitWaiting(AgentProcess leader, int requests) {
        await().atMost(AgentCluster.PATIENCE)
                .until(() -> SwimCluster.metric(leader, "ringrift_state_waiting") == requests);
    }

    /** Returns the token, if it got the lock. */
    private static Optional<Long> lockAndUnlock(StateClient client, String owner, int waitSeconds) {
        JsonObject body = new JsonObject().put("owner", owner);
        StateClient.Answer lock = client.post(
                "/locks/l/acquire", body.copy().put("wait_seconds", waitSeconds).encode());
        if (lock.status() != 200) {
            return Optional.empty();
        }
        long token = lock.json().getLong("token");
        client.post("/locks/l/release", body.put("token", token).encode()).expect(200);
        return Optional.of(token);
    }
}
