package io.ringrift.agent.gateway.admin;

import io.ringrift.agent.config.keys.HostForm;
import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.membership.Address;
import io.ringrift.agent.network.NameLookup;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Tries whether this node gets through to the voters' Raft ports, which can be known before Raft runs: a closed port answers, and a firewall
 * that drops packets does not. On one event loop only.
 */
final class VoterPortProbe {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    /** Anybody may ask: so often at most the voters are tried. */
    private static final Duration KEPT = Duration.ofSeconds(2);

    private final Vertx vertx;
    private final Supplier<AgentView> view;
    private final NameLookup lookup;
    private Future<JsonObject> latest;
    private long triedNanos;

    VoterPortProbe(Vertx vertx, Supplier<AgentView> view) {
        this.vertx = vertx;
        this.view = view;
        this.lookup = new NameLookup(vertx);
    }

    /** Never fails. */
    Future<JsonObject> ask() {
        long now = System.nanoTime();
        boolean fresh = latest != null && (!latest.isComplete() || now - triedNanos < KEPT.toNanos());
        if (!fresh) {
            triedNanos = now;
            latest = tryAll(view.get());
        }
        return latest;
    }

    /** By a client of its own: most agents are never asked. */
    private Future<JsonObject> tryAll(AgentView seen) {
        NetClient client = vertx.createNetClient(new NetClientOptions().setConnectTimeout((int) TIMEOUT.toMillis()));
        List<Future<JsonObject>> tries = seen.voterPorts().entrySet().stream()
                .map(voter -> tryOne(client, voter))
                .toList();
        return Future.join(tries)
                .onComplete(done -> client.close())
                .transform(done -> Future.succeededFuture(new JsonObject()
                        .put("node_id", seen.nodeId())
                        .put(
                                "voters",
                                new JsonArray(tries.stream().map(Future::result).toList()))));
    }

    private Future<JsonObject> tryOne(NetClient client, Map.Entry<String, Address> voter) {
        Address address = voter.getValue();
        return lookup.addresses(address.host())
                .timeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .recover(failed -> Future.failedFuture(new UnknownHostException(address.host())))
                .compose(found -> client.connect(address.port(), HostForm.text(found.getFirst())))
                .onSuccess(NetSocket::close)
                .map("open")
                .otherwise(VoterPortProbe::outcome)
                .map(outcome -> new JsonObject()
                        .put("node_id", voter.getKey())
                        .put("address", address.toString())
                        .put("port", outcome));
    }

    private static String outcome(Throwable failure) {
        return switch (failure) {
            case UnknownHostException _ -> "unknown_host";
            // Netty's time-out is one of these, too.
            case io.netty.channel.ConnectTimeoutException _ -> "silent";
            case ConnectException _ -> "closed";
            default -> "silent";
        };
    }
}
