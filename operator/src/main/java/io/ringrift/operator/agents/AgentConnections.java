package io.ringrift.operator.agents;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.TrustOptions;
import java.util.concurrent.TimeUnit;

/**
 * The connections to the agents of all clusters, and whom they trust.
 *
 * @param http speaks TLS or plain HTTP as each request says
 */
record AgentConnections(HttpClient http, ClusterTrust trust) {
    static final int CONNECT_MILLIS = 2_000;

    /** A handshake that is given up has to begin again, and a slow agent or operator would never finish one. */
    private static final int HANDSHAKE_MILLIS = 15_000;

    private static final int KEEP_ALIVE_SECONDS = 20;

    /** Agents send a heartbeat with their events every 15 s. */
    private static final int SILENT_SECONDS = 30;

    static AgentConnections open(Vertx vertx) {
        ClusterTrust trust = new ClusterTrust();
        // Host names are not verified: the authority is the cluster's own, and pods are reached by address.
        return new AgentConnections(
                vertx.createHttpClient(new HttpClientOptions()
                        // For all requests alike: if one's own time is over before it has a connection, Vert.x 4.5
                        // forgets the connection that comes later, and never closes it.
                        .setConnectTimeout(CONNECT_MILLIS)
                        .setSslHandshakeTimeout(HANDSHAKE_MILLIS)
                        .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS)
                        .setIdleTimeout(SILENT_SECONDS)
                        .setKeepAliveTimeout(KEEP_ALIVE_SECONDS)
                        .setMaxPoolSize(3)
                        .setMaxWaitQueueSize(4)
                        .setVerifyHost(false)
                        .setTrustOptions(TrustOptions.wrap(trust))),
                trust);
    }

    void close() {
        http.close();
    }
}
