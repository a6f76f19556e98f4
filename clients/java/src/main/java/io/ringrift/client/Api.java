package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The requests of one client, which are made under its epoch and repeated for as long as it has patience. */
record Api(Transport transport, Optional<Long> epoch, Patience patience, Map<String, String> headers) {
    private static final int PAGE = 1_000;

    Api(Transport transport, Optional<Long> epoch, Patience patience) {
        this(transport, epoch, patience, Map.of());
    }

    Api withHeader(String name, String value) {
        return new Api(transport, epoch, patience, Map.of(name, value));
    }

    Api with(Patience other) {
        return new Api(transport, epoch, other, headers);
    }

    Api under(Optional<Long> other) {
        return new Api(transport, other, patience, headers);
    }

    JsonNode get(String target) {
        return get(target, Duration.ZERO);
    }

    /** Empty where there is none ({@code NOT_FOUND}). */
    Optional<JsonNode> find(String target) {
        try {
            return Optional.of(get(target));
        } catch (ApiException refused) {
            if (refused.is("NOT_FOUND")) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    /** @param wait for how long the agent was told to hold the answer back */
    JsonNode get(String target, Duration wait) {
        return send("GET", target, Optional.empty(), Optional.empty(), wait);
    }

    /** A change that is made once, however often it has to be asked for. */
    JsonNode change(String method, String target, Object body) {
        return send(
                method,
                target,
                Optional.ofNullable(body),
                Optional.of(UUID.randomUUID().toString()),
                Duration.ZERO);
    }

    /** A change that may be made twice without harm. The agents need not remember it. */
    JsonNode repeat(String target, Object body, Duration wait) {
        return send("POST", target, Optional.of(body), Optional.empty(), wait);
    }

    /** The same without a body. */
    JsonNode repeat(String target, Duration wait) {
        return send("POST", target, Optional.empty(), Optional.empty(), wait);
    }

    /** A deletion that may be made twice without harm. */
    void repeatDelete(String target) {
        send("DELETE", target, Optional.empty(), Optional.empty(), Duration.ZERO);
    }

    private JsonNode send(String method, String target, Optional<Object> body, Optional<String> key, Duration wait) {
        return transport.send(
                new Transport.Call(method, target, body.map(Json::write), key, epoch, headers, wait, patience));
    }

    /** Every item of a list that comes in pages; one is asked for when those before it are used up. */
    Stream<JsonNode> items(String path, Map<String, String> query) {
        String first = path + "?limit=" + PAGE
                + query.entrySet().stream()
                        .map(entry -> "&" + entry.getKey() + "=" + segment(entry.getValue()))
                        .collect(Collectors.joining());
        return Stream.iterate(
                        get(first),
                        Objects::nonNull,
                        page -> Json.text(page, "next")
                                .map(next -> get(first + "&after=" + segment(next)))
                                .orElse(null))
                .flatMap(page -> Json.elements(page.path("items")));
    }

    /** A name as a part of a path, or the value of a parameter. */
    static String segment(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** The node for which this process works. */
    String nodeId() {
        return transport.nodeId(() -> get("/swim/instance").path("node_id").asText());
    }
}
