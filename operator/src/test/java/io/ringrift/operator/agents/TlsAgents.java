package io.ringrift.operator.agents;

import io.ringrift.operator.secrets.pki.ClusterTls;
import io.ringrift.operator.secrets.pki.ClusterTls.Outcome.Ready;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Map;

/** Agents with real certificates, which say their name and no more. */
final class TlsAgents {
    private TlsAgents() {}

    /** A cluster's own authority, and what its agents get from it. */
    static Ready authority(String cluster) {
        return (Ready) ClusterTls.decide(
                "games", cluster, "cluster.local", Map.of(), Map.of(), Instant.now(), new SecureRandom());
    }

    /** Starts one on loopback and returns its port. */
    static int serve(Vertx vertx, Ready cluster, String nodeId) {
        PemKeyCertOptions identity = new PemKeyCertOptions()
                .setCertValue(Buffer.buffer(cluster.agents().get(ClusterTls.CERTIFICATE)))
                .setKeyValue(Buffer.buffer(cluster.agents().get(ClusterTls.KEY)));
        return join(vertx.createHttpServer(new HttpServerOptions().setSsl(true).setKeyCertOptions(identity))
                        .requestHandler(request -> request.response().end("{\"node_id\": \"" + nodeId + "\"}"))
                        .listen(0, "127.0.0.1"))
                .actualPort();
    }

    static <T> T join(Future<T> future) {
        return future.toCompletionStage().toCompletableFuture().join();
    }
}
