package io.ringrift.agent.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.process.AgentProcess;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.awaitility.core.ThrowingRunnable;

/**
 * Cuts a voter, a non-voter and a pool member off from the leader, with TLS. The first argument is a directory, and
 * {@code --timed} tries every kind of cut against the clock. Start it by {@code unshare --net}.
 */
final class BrokenLinkRun {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    /** A member forgets a silent leader after 11 s. */
    private static final Duration BEYOND_LEASE = Duration.ofSeconds(12);

    private final Namespaces networks;
    private final HistoryCluster cluster;
    private final Map<AgentProcess, Long> lockTokens = new HashMap<>();
    private AgentProcess leader;
    private AgentProcess relay;
    private List<AgentProcess> victims;

    private BrokenLinkRun(Namespaces networks, HistoryCluster cluster) {
        this.networks = networks;
        this.cluster = cluster;
    }

    public static void main(String[] arguments) throws Exception {
        boolean timed = List.of(arguments).contains("--timed");
        try (Namespaces networks = new Namespaces(5);
                HistoryCluster cluster = new HistoryCluster(Path.of(arguments[0]), 5, networks, Versions.current())) {
            Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
            BrokenLinkRun run = new BrokenLinkRun(networks, cluster);
            if (timed) {
                run.start("default");
                run.timeEveryCut();
            } else {
                // A busy machine must not cause an election.
                run.start("patient");
                run.lowerStage();
                run.keepWorkAndLeader();
            }
        }
    }

    private void start(String profile) throws Exception {
        List<AgentProcess> agents = cluster.agents();
        String peers = agents.subList(0, 4).stream()
                .map(agent -> agent.nodeId() + "=" + agent.host() + ":" + agent.port())
                .collect(Collectors.joining(","));
        agents.forEach(agent -> agent.configure(Map.of("RINGRIFT_PEERS", peers, "RINGRIFT_RAFT_PROFILE", profile)));
        agents.getLast().configure(Map.of("RINGRIFT_POOL", "spot"));
        HistoryTls.enable(agents);
        cluster.start();
        chooseVictims();
    }

    /** A slow start at stage 3 would elect by Bully first, and take much longer. */
    private void lowerStage() {
        cluster.stage(3);
        eventually(() -> {
            cluster.push();
            cluster.agents()
                    .forEach(agent -> assertThat(
                                    agent.get("/raft/status").orElseThrow().getString("consensus_mode"))
                            .isEqualTo("hybrid"));
        });
        chooseVictims();
    }

    private void chooseVictims() {
        eventually(() -> {
            assertThat(cluster.isWhole()).isTrue();
            leader = cluster.leader().orElseThrow();
            cluster.agents().forEach(this::assertFollows);
            cluster.agents().forEach(agent -> call(agent, "PUT /kv/ready", "{'value': 1}"));
        });
        List<AgentProcess> followers =
                cluster.voters().stream().filter(voter -> !voter.equals(leader)).toList();
        relay = followers.getFirst();
        victims = List.of(
                followers.getLast(), cluster.agents().get(3), cluster.agents().get(4));
    }

    private void keepWorkAndLeader() {
        for (AgentProcess victim : victims) {
            call(victim, "POST /work", "{'work_id': 'ID', 'work_type': 'ID', 'heartbeat_seconds': 20}");
            call(victim, "POST /work/claim", "{'node_id': 'ID', 'work_types': ['ID']}");
            call(victim, "POST /work/ID/start", "{'node_id': 'ID', 'attempt': 1}");
            String lock = call(victim, "POST /locks/ID/acquire", "{'owner': 'ID', 'ttl_seconds': 20}");
            lockTokens.put(victim, new JsonObject(lock).getLong("token"));
        }
        var waiting = waitForWork();
        // Requests still arrive and only their answers are lost, so each would apply twice without its id.
        cut("ip saddr LEADER ip daddr MEMBER drop");
        writeOnce("first").forEach(CompletableFuture::join);
        handOutWork(waiting);
        victims.forEach(this::readThroughRelay);
        long until = System.nanoTime() + BEYOND_LEASE.toNanos();
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(500)).until(() -> {
            victims.forEach(this::keepAlive);
            return System.nanoTime() - until > 0;
        });
        for (AgentProcess victim : victims) {
            call(victim, "POST /work/ID/output", "{'node_id': 'ID', 'attempt': 1, 'offset': 0, 'text': 'hello'}");
            assertThat(call(victim, "GET /work/ID/output", "")).contains("hello");
            call(victim, "POST /work/ID/complete", "{'node_id': 'ID', 'attempt': 1}");
        }
        assertThat(call(victims.getLast(), "POST /raft/snapshot", "")).contains(leader.nodeId());
        assertThat(leader.get("/raft/status").orElseThrow().getJsonArray("voters"))
                .hasSize(3);
        eventually(this::assertReported);
        heal();
    }

    private void readThroughRelay(AgentProcess victim) {
        call(leader, "PUT /kv/news", "{'value': 'for " + victim.nodeId() + "'}");
        long before = leader.proposedEntries();
        for (int i = 0; i < 5; i++) {
            assertThat(call(victim, "GET /kv/news", "")).contains("for " + victim.nodeId());
            assertThat(call(victim, "GET /work/ID", "")).contains("running");
        }
        assertThat(leader.proposedEntries() - before)
                .as("entries during ten reads")
                .isLessThan(3);
    }

    private void keepAlive(AgentProcess victim) {
        call(victim, "POST /work/ID/heartbeat", "{'node_id': 'ID', 'attempt': 1}");
        call(victim, "POST /locks/ID/renew", "{'owner': 'ID', 'token': " + lockTokens.get(victim) + "}");
        assertFollows(victim);
    }

    private void timeEveryCut() {
        String toLeader = "ip saddr MEMBER ip daddr LEADER ";
        List<String> rules = List.of(
                "ip saddr { MEMBER, LEADER } ip daddr { MEMBER, LEADER } drop",
                toLeader + "drop",
                toLeader + "tcp dport 8770 drop",
                toLeader + "tcp dport 8770 reject with tcp reset");
        // The first work items load many classes, which is not what is measured here.
        handOutWork(waitForWork());
        List<Duration> times = new ArrayList<>();
        for (int i = 0; i < rules.size(); i++) {
            chooseVictims();
            var waiting = waitForWork();
            cut(rules.get(i));
            long began = System.nanoTime();
            // In every other round, only the long polls can notice the cut.
            if (i % 2 == 0) {
                writeOnce("round-" + i).forEach(CompletableFuture::join);
            }
            handOutWork(waiting);
            Duration took = Duration.ofNanos(System.nanoTime() - began);
            System.out.printf("%s: %d ms%n", rules.get(i), took.toMillis());
            times.add(took);
            eventually(this::assertReported);
            heal();
        }
        assertThat(times).allMatch(took -> took.toMillis() < 2_000);
    }

    private List<CompletableFuture<String>> writeOnce(String key) {
        return victims.stream()
                .map(victim -> send(victim, "PUT /kv/ID-" + key, "{'value': 1, 'if_version': 0}"))
                .toList();
    }

    private List<CompletableFuture<String>> waitForWork() {
        var claims = victims.stream()
                .map(victim -> send(
                        victim, "POST /work/claim", "{'node_id': 'ID', 'work_types': ['late'], 'wait_seconds': 30}"))
                .toList();
        eventually(() -> assertThat(call(leader, "GET /metrics", "")).contains("ringrift_state_waiting 3"));
        return claims;
    }

    private void handOutWork(List<CompletableFuture<String>> claims) {
        claims.forEach(claim -> call(leader, "POST /work", "{'work_type': 'late'}"));
        claims.forEach(claim -> assertThat(claim.join()).contains("late"));
    }

    private void assertFollows(AgentProcess agent) {
        assertThat(agent.get("/leader").orElseThrow().getMap())
                .containsEntry("leader", leader.nodeId())
                .containsEntry("source", "raft");
    }

    private void assertReported() {
        for (AgentProcess victim : victims) {
            assertThat(call(victim, "GET /metrics", ""))
                    .contains("ringrift_fault{kind=\"broken-link\",member=\"%s\",peer=\"%s\"} 1"
                            .formatted(victim.nodeId(), leader.nodeId()));
        }
        assertThat(call(relay, "GET /status", "")).contains("n-4 cannot reach " + leader.nodeId());
    }

    private void cut(String rule) {
        victims.forEach(victim -> Namespaces.run(
                "nft",
                "add rule ip cuts forward "
                        + rule.replace("LEADER", leader.host()).replace("MEMBER", victim.host())));
    }

    private void heal() {
        networks.heal();
        eventually(() -> victims.forEach(
                victim -> assertThat(victim.get("/status").orElseThrow().getJsonArray("faults"))
                        .isEmpty()));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(assertion);
    }

    private static String call(AgentProcess agent, String request, String body) {
        return send(agent, request, body).join();
    }

    /** Replaces ID by the agent's node id, and fails unless the request succeeds. */
    private static CompletableFuture<String> send(AgentProcess agent, String request, String body) {
        String[] words = request.replace("ID", agent.nodeId()).split(" ", 2);
        HttpRequest built = HttpRequest.newBuilder(agent.uri(words[1]))
                .header("Authorization", "Bearer " + HistoryCluster.TOKEN)
                .timeout(PATIENCE)
                .method(
                        words[0],
                        HttpRequest.BodyPublishers.ofString(
                                body.replace("ID", agent.nodeId()).replace('\'', '"')))
                .build();
        return agent.tlsClient()
                .orElseThrow()
                .sendAsync(built, HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> {
                    assertThat(response.statusCode())
                            .as("%s at %s: %s", request, agent.nodeId(), response.body())
                            .isBetween(200, 204);
                    return response.body();
                });
    }
}
