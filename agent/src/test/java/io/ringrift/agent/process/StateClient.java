package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;

/** A user of one agent's replicated state. */
final class StateClient {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    /** This outlasts the five minutes that an agent waits for a restore, so that its own answer arrives. */
    private static final Duration UPLOAD_TIMEOUT = Duration.ofMinutes(15);

    private static final HttpClient HTTP =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5)).build();

    private final AgentProcess agent;

    StateClient(AgentProcess agent) {
        this.agent = agent;
    }

    /** What came back. */
    record Answer(int status, String text) {
        JsonObject json() {
            return new JsonObject(text);
        }

        JsonObject expect(int wanted) {
            assertThat(status).as(text).isEqualTo(wanted);
            return json();
        }
    }

    Answer get(String path) {
        return send("GET", path, "");
    }

    Answer put(String path, String body) {
        return send("PUT", path, body);
    }

    Answer post(String path, String body) {
        return send("POST", path, body);
    }

    Answer delete(String path) {
        return send("DELETE", path, "");
    }

    /** Adds work with one attempt and a long lease, whose type is its id, and has {@code node} claim and start it. */
    void startWork(String id, String node) {
        post(
                        "/work",
                        new JsonObject()
                                .put("work_id", id)
                                .put("work_type", id)
                                .put("max_attempts", 1)
                                .put("heartbeat_seconds", 600)
                                .encode())
                .expect(201);
        JsonObject by = new JsonObject().put("node_id", node);
        post("/work/claim", by.copy().put("work_types", List.of(id)).encode()).expect(200);
        post("/work/" + id + "/start", by.put("attempt", 1).encode()).expect(200);
    }

    byte[] bytes(String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + agent.port() + path))
                .timeout(TIMEOUT)
                .build();
        try {
            HttpResponse<byte[]> response = HTTP.send(request, BodyHandlers.ofByteArray());
            assertThat(response.statusCode()).isEqualTo(200);
            return response.body();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    Answer upload(String path, byte[] body) {
        try {
            return exchange("POST", path, HttpRequest.BodyPublishers.ofByteArray(body), UPLOAD_TIMEOUT);
        } catch (IOException e) {
            throw new UncheckedIOException("POST " + path + " at " + agent.nodeId(), e);
        }
    }

    String nodeId() {
        return agent.nodeId();
    }

    Answer send(String method, String path, String body, String... headers) {
        try {
            return trySend(method, path, body, headers);
        } catch (IOException e) {
            throw new UncheckedIOException(method + " " + path + " at " + agent.nodeId(), e);
        }
    }

    /** @throws IOException where no answer came */
    Answer trySend(String method, String path, String body, String... headers) throws IOException {
        return exchange(method, path, HttpRequest.BodyPublishers.ofString(body), TIMEOUT, headers);
    }

    private Answer exchange(
            String method, String path, HttpRequest.BodyPublisher body, Duration timeout, String... headers)
            throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + agent.port() + path))
                .timeout(timeout)
                .method(method, body);
        if (headers.length > 0) {
            request.headers(headers);
        }
        try {
            HttpResponse<String> response = agent.checked(HTTP.send(request.build(), BodyHandlers.ofString()));
            return new Answer(response.statusCode(), response.body());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
