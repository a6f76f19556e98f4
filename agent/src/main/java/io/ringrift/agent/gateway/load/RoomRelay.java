package io.ringrift.agent.gateway.load;

import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.membership.Address;
import io.ringrift.agent.peers.PeerTransport;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Asks the leader whether a result has room. The question is no command, so it needs no entry kind. On one event loop only. */
public final class RoomRelay {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Leaves most of the connections to forwarded requests. */
    private static final int MAX_UNDER_WAY = 6;

    private final PeerTransport transport;
    private int underWay;

    public RoomRelay(PeerTransport transport) {
        this.transport = transport;
    }

    /** Fails with OVERLOADED if the result has to wait. It succeeds if the leader is too old to tell, or is silent. */
    public Future<Void> ask(Address leader, String id, String node, int bytes) {
        if (underWay >= MAX_UNDER_WAY) {
            return Future.failedFuture(new ApiException(
                    ErrorCode.OVERLOADED, "Too many large results are reported at once; try again in a moment."));
        }
        String path = "/work/" + URLEncoder.encode(id, StandardCharsets.UTF_8).replace("+", "%20") + "/room";
        JsonObject question = new JsonObject().put("node_id", node).put("bytes", bytes);
        underWay++;
        return transport
                .exchange(
                        leader,
                        PeerTransport.Ask.post(path + "?relayed=true", "application/json", question.toBuffer()),
                        TIMEOUT)
                .transform((answer, silent) -> {
                    underWay--;
                    return silent == null && answer.status() == ErrorCode.OVERLOADED.status()
                            ? Future.failedFuture(refusal(answer.body().toJsonObject()))
                            : Future.succeededFuture();
                });
    }

    private static ApiException refusal(JsonObject document) {
        return new ApiException(ErrorCode.OVERLOADED, document.getString("error"), document.getJsonObject("details"));
    }
}
