package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two of three voters are enough for the first use of every feature. */
class MajorityIT {
    private static final String SWEEP = "{\"work_type\": \"t\", \"items\": [{\"number\": 1}]}";

    /** Each line has a method, a path whose parameter is in braces, and perhaps a body. */
    private static final String REQUESTS = """
            GET /work-ended
            PUT /kv/{k} {"value": 1}
            GET /kv/{k}
            GET /kv
            GET /kv-changes?prefix=k
            DELETE /kv/{k}?if_version=1
            POST /locks/{l}/acquire {"owner": "o", "holder": "h"}
            GET /locks/{l}
            POST /locks/{l}/renew {"owner": "o", "token": TOKEN}
            POST /locks/{l}/release {"owner": "o", "token": TOKEN}
            PUT /jobs/{j} {"node_id": "w"}
            POST /jobs/{j}/start {}
            POST /jobs/{j}/complete {}
            GET /jobs
            DELETE /jobs/{j}
            PUT /work-types/{t}/limit {"limit": 1}
            DELETE /work-types/{t}/limit
            POST /work-types/{t}/pause
            DELETE /work-types/{t}/pause
            POST /members/{w}/cordon {}
            GET /members/{w}/cordon
            DELETE /members/{w}/cordon
            POST /work {"work_id": "a", "work_type": "t", "heartbeat_seconds": 600}
            POST /work/claim {"node_id": "w"}
            POST /work/{a}/start {"node_id": "w", "attempt": 1}
            POST /work/{a}/heartbeat {"node_id": "w", "attempt": 1}
            POST /work/{a}/output {"node_id": "w", "attempt": 1, "offset": 0, "text": "x"}
            GET /work/{a}/output
            GET /members/work
            GET /members/outside
            POST /work/{a}/release {"node_id": "w", "attempt": 1}
            POST /work/claim {"node_id": "w"}
            POST /work/{a}/fail {"node_id": "w", "attempt": 2, "retry": false}
            POST /work/{a}/retry
            POST /work/claim {"node_id": "w"}
            POST /work/{a}/postpone {"node_id": "w", "attempt": 3, "after_seconds": 600}
            POST /work/{a}/cancel
            GET /work/{a}
            DELETE /work/{a}
            POST /work-sweeps/{s} {"work_type": "t", "items": [{"number": 1}, {"number": 2}, {"number": 3}]}
            POST /work-sweeps/{s}/heartbeat
            GET /work-sweeps/{s}
            GET /work-sweeps
            POST /work/claim {"node_id": "w", "max": 2}
            POST /work/{s-1}/start {"node_id": "w", "attempt": 1}
            POST /work/{s-1}/complete {"node_id": "w", "attempt": 1}
            POST /work-bulk/complete [{"work_id": "s-2", "node_id": "w", "attempt": 1}]
            POST /members/{w}/evicted {"reason": "memory", "since": "2020-01-01T00:00:00Z"}
            GET /work?sweep=s
            GET /work/stats?by=type
            POST /work-bulk/cancel {"sweep": "s"}
            POST /work-bulk/retry {"sweep": "s"}
            POST /work-bulk/acknowledge {"sweep": "s"}
            POST /work-bulk/delete {"sweep": "s"}
            """;

    @TempDir
    private Path root;

    @Test
    void everyRouteOfTheStateWorksAfterTheFirstLeaderHasDied() {
        try (AgentCluster cluster = new AgentCluster(root, 3, AgentCluster.THREE_VOTERS).start()) {
            StateClient client = new StateClient(killLeader(cluster).getFirst());

            assertThat(sendRequests(client)).containsExactlyInAnyOrderElementsOf(routesOfTheState(client));

            client.upload("/raft/restore", client.bytes("/raft/backup")).expect(200);
            client.post("/raft/snapshot", "").expect(200);
        }
    }

    @Test
    @Tag("long")
    void aFounderWhosePeerNeverRanIsNotNeededEvenAfterARestart() throws IOException {
        try (AgentCluster cluster = new AgentCluster(root, 3, AgentCluster.THREE_VOTERS);
                ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<AgentProcess> rest = cluster.agents().subList(0, 2);
            AgentProcess third = cluster.agent("n-2")
                    .configure(Map.of("RINGRIFT_RAFT_PORT", Integer.toString(taken.getLocalPort())));
            cluster.start().awaitRaft(rest);
            third.kill();
            StateClient client = new StateClient(rest.getFirst());
            client.get("/work").expect(200);

            restart(cluster, rest);

            assertThat(client.get("/raft/status").json().getBoolean("holds_state"))
                    .isFalse();
            client.post("/work-sweeps/s", SWEEP).expect(200);
        }
    }

    /** Returns the other voters once one of them leads. */
    private static List<AgentProcess> killLeader(AgentCluster cluster) {
        cluster.awaitRaft(cluster.agents());
        // Voters learn each other's versions when they first connect.
        await().atMost(Duration.ofSeconds(30))
                .ignoreExceptions()
                .until(() -> cluster.agents().stream().allMatch(MajorityIT::reachesBothOthers));
        cluster.agent(cluster.awaitLeader().getString("leader")).kill();
        cluster.awaitLeader();
        return cluster.agents().stream().filter(AgentProcess::alive).toList();
    }

    private static boolean reachesBothOthers(AgentProcess voter) {
        JsonObject links = voter.get("/raft/status").orElseThrow().getJsonObject("links");
        return links.getJsonArray("reached").size() == 2;
    }

    private static void restart(AgentCluster cluster, List<AgentProcess> voters) {
        voters.forEach(AgentProcess::kill);
        voters.forEach(AgentProcess::start);
        cluster.awaitRaft(voters);
    }

    /** Returns the routes that were used. */
    private static Set<String> sendRequests(StateClient client) {
        Set<String> routes = new HashSet<>();
        long token = 0;
        for (String line : REQUESTS.lines().toList()) {
            String[] parts = line.replace("TOKEN", Long.toString(token)).split(" ", 3);
            StateClient.Answer answer =
                    client.send(parts[0], parts[1].replaceAll("[{}]", ""), parts.length > 2 ? parts[2] : "");
            assertThat(answer.status()).as("%s: %s", line, answer.text()).isBetween(200, 201);
            token = answer.json().getLong("token", token);
            routes.add(route(parts[0], parts[1]));
        }
        return routes;
    }

    private static Set<String> routesOfTheState(StateClient client) {
        Set<String> routes = new HashSet<>();
        JsonObject paths = client.get("/openapi.json").json().getJsonObject("paths");
        for (String path : paths.fieldNames()) {
            for (Map.Entry<String, Object> method : paths.getJsonObject(path)) {
                if (method.getValue() instanceof JsonObject operation
                        && !Set.of("agent", "raft")
                                .contains(operation.getJsonArray("tags").getString(0))) {
                    routes.add(route(method.getKey(), path));
                }
            }
        }
        return routes;
    }

    private static String route(String method, String path) {
        return method.toUpperCase(Locale.ROOT) + " "
                + path.replaceAll("\\{.*}", "{}").replaceAll("\\?.*", "");
    }
}
