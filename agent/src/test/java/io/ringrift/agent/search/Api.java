package io.ringrift.agent.search;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** Calls the agents' REST API. No cut affects these calls. */
final class Api {
    private static final int TIMEOUT_MILLIS = 1_200;

    private final Cluster cluster;

    record Answer(int status, String body) {
        static final Answer UNKNOWN = new Answer(0, "");

        boolean isOk() {
            return status / 100 == 2;
        }

        JsonObject json() {
            return new JsonObject(body);
        }
    }

    Api(Cluster cluster) {
        this.cluster = cluster;
    }

    int anyNode() {
        return ThreadLocalRandom.current().nextInt(cluster.members().size());
    }

    Answer get(int node, String path) {
        return call(node, "GET", path, "");
    }

    Answer put(int node, String path, JsonObject body) {
        return call(node, "PUT", path, body.encode());
    }

    Answer post(int node, String path, JsonObject body) {
        return call(node, "POST", path, body.encode());
    }

    Answer call(int node, String method, String path, String body) {
        Optional<Run> run = cluster.latestRun(node).filter(Run::isAlive);
        if (run.isEmpty()) {
            return Answer.UNKNOWN;
        }
        try {
            Answer answer = send(URI.create("http://" + cluster.httpAddress(node) + path), method, body);
            // A killed agent answers for a moment after its disk was copied.
            return run.get().isDead() ? Answer.UNKNOWN : answer;
        } catch (IOException failed) {
            return Answer.UNKNOWN;
        }
    }

    /** Unlike HttpClient, this needs no further threads. */
    private static Answer send(URI uri, String method, String body) throws IOException {
        HttpURLConnection call = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        call.setConnectTimeout(TIMEOUT_MILLIS);
        call.setReadTimeout(TIMEOUT_MILLIS);
        call.setRequestMethod(method);
        if (!body.isEmpty()) {
            call.setRequestProperty("Content-Type", "application/json");
            call.setDoOutput(true);
            call.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
        }
        int status = call.getResponseCode();
        try (InputStream in = status < 400 ? call.getInputStream() : call.getErrorStream()) {
            return new Answer(status, in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }
}
