package io.ringrift.operator.agents;

import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.observation.QueueLoad;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The requests that a pool makes of its cluster's work queue, through one agent. Lives on the event loop. */
public final class PoolRequests {
    /** The names of pool pods never come back, so the owner needs no uid. Rolls of the cluster leave it alone. */
    private static final String OWNER = "pool";

    /** A pod takes work again after this time if no operator renews its cordon. */
    public static final Duration CORDON_TTL = Duration.ofMinutes(2);

    private final AgentClient client;
    private final AgentEndpoint agent;
    private final String token;

    PoolRequests(AgentClient client, AgentEndpoint agent, String token) {
        this.client = client;
        this.agent = agent;
        this.token = token;
    }

    /**
     * Reads the queue. It writes nothing to Raft's log.
     *
     * @param withNodes false spares the second request, for a pool without pods
     */
    public Future<QueueLoad> load(List<String> workTypes, boolean withNodes, Instant now) {
        return request(HttpMethod.GET, "/work/stats?by=type", Optional.empty()).compose(stats -> {
            if (QueueDocuments.hasCode(stats, "RAFT_DISABLED")) {
                return Future.<QueueLoad>succeededFuture(new QueueLoad.Off());
            }
            QueueLoad.Demand demand = QueueDocuments.demand(stats, workTypes);
            return withNodes
                    ? request(HttpMethod.GET, "/members/work", Optional.empty())
                            .map(nodes -> read(
                                    demand, QueueDocuments.overview(nodes, now).nodes()))
                    : Future.succeededFuture(read(demand, List.of()));
        });
    }

    /** Sets or renews the node's cordon. With {@code ifIdle} it answers false, and changes nothing, if work is held. */
    public Future<Boolean> cordon(String node, boolean ifIdle) {
        JsonObject body = JsonObject.of("owner", OWNER, "reason", "its pod is about to go")
                .put("ttl_seconds", CORDON_TTL.toSeconds())
                .put("if_idle", ifIdle);
        return request(HttpMethod.POST, QueueSync.cordonPath(node), Optional.of(body.toBuffer()))
                .map(answer -> !QueueDocuments.hasCode(answer, "WRONG_STATE") && QueueDocuments.isDone(answer));
    }

    /** Removes the cordon that a pool has set. */
    public Future<Boolean> release(String node) {
        return request(HttpMethod.DELETE, QueueSync.cordonPath(node) + "?owner=" + OWNER, Optional.empty())
                .map(QueueDocuments::isDone);
    }

    private static QueueLoad read(QueueLoad.Demand demand, List<QueueDocuments.Node> nodes) {
        Map<String, HeldWork> held = new HashMap<>();
        Map<String, Duration> cordons = new HashMap<>();
        Set<String> cordonedByOthers = new HashSet<>();
        for (QueueDocuments.Node node : nodes) {
            node.work().ifPresent(work -> held.put(node.id(), work));
            node.cordons().forEach((owner, seconds) -> {
                if (owner.equals(OWNER)) {
                    cordons.put(node.id(), Duration.ofSeconds(seconds.longValue()));
                } else {
                    cordonedByOthers.add(node.id());
                }
            });
        }
        return new QueueLoad.Read(demand, held, cordons, cordonedByOthers);
    }

    private Future<AgentClient.Answer> request(HttpMethod method, String path, Optional<Buffer> body) {
        return client.request(agent, method, path, token, body);
    }
}
