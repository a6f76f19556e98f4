package io.ringrift.operator.testing;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The work queue that the {@link FakeAgent}s of one cluster share: who holds an item, and who is cordoned. */
public final class FakeQueue {
    /** How the agents answer. */
    public enum Mode {
        CURRENT,
        NO_QUORUM,
        /** The state was lost, so only requests about members are answered. */
        LOST
    }

    private final Map<String, Item> held = new TreeMap<>();
    private final Map<String, Map<String, Integer>> cordons = new TreeMap<>();
    private Mode mode = Mode.CURRENT;
    private int cordonRequests;
    private int claimable;

    private record Item(String id, Instant since) {
        JsonObject toJson(String timeField) {
            return JsonObject.of("work_id", id, "work_type", "train", "status", "running", timeField, since.toString());
        }
    }

    /** From now on the node holds that item, which it has started a minute ago. */
    public void give(String node, String item) {
        give(node, item, Duration.ofMinutes(1));
    }

    public synchronized void give(String node, String item, Duration age) {
        held.put(node, new Item(item, Instant.now().minus(age)));
    }

    public synchronized void finish(String node) {
        held.remove(node);
    }

    /** Gives the node one of the waiting items, if there is one. */
    synchronized void claim(String node) {
        if (claimable > 0) {
            claimable--;
            give(node, "of-" + node);
        }
    }

    /** Forgets the node, and returns whether it was cordoned and idle. */
    synchronized boolean leave(String node) {
        boolean wasIdle = held.remove(node) == null;
        return cordons.remove(node) != null && wasIdle;
    }

    /** From now on so many items of the type "train" wait. Held items are of that type too. */
    public synchronized void claimable(int items) {
        claimable = items;
    }

    public synchronized void mode(Mode next) {
        mode = next;
    }

    /** Sets a cordon as somebody else than the operator would. */
    public synchronized void cordon(String node, String owner) {
        cordons.computeIfAbsent(node, any -> new TreeMap<>()).put(owner, null);
    }

    /** The owners of each cordoned node's cordons. */
    public synchronized Map<String, Set<String>> cordons() {
        return cordons.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> Set.copyOf(entry.getValue().keySet())));
    }

    /** How often a cordon was set or renewed. */
    public synchronized int cordonRequests() {
        return cordonRequests;
    }

    synchronized void answer(HttpServerRequest request, Buffer body) {
        String[] path = request.path().split("/");
        if (mode == Mode.NO_QUORUM) {
            FakeAnswers.error(request, 503, "NO_QUORUM");
        } else if (mode == Mode.LOST && path[1].equals("work")) {
            FakeAnswers.error(request, 503, "NOT_READY");
        } else if (request.path().equals("/work/stats")) {
            FakeAnswers.ok(request, stats());
        } else if (request.path().endsWith("/evicted")) {
            List<String> charged =
                    Stream.ofNullable(held.remove(path[2])).map(Item::id).toList();
            FakeAnswers.ok(request, JsonObject.of("work_ids", new JsonArray(charged), "count", charged.size()));
        } else if (path.length == 3) {
            FakeAnswers.ok(request, overview());
        } else if (held.containsKey(path[2]) && body.toString().contains("\"if_idle\":true")) {
            FakeAnswers.error(request, 409, "WRONG_STATE");
        } else {
            change(path[2], request, body);
            FakeAnswers.ok(request, node(path[2]));
        }
    }

    private void change(String node, HttpServerRequest request, Buffer body) {
        Map<String, Integer> ofNode = cordons.computeIfAbsent(node, any -> new TreeMap<>());
        if (request.method().equals(HttpMethod.POST)) {
            cordonRequests++;
            ofNode.put(
                    body.toJsonObject().getString("owner"), body.toJsonObject().getInteger("ttl_seconds"));
        } else {
            ofNode.remove(request.getParam("owner"));
        }
        cordons.values().removeIf(Map::isEmpty);
    }

    private JsonObject stats() {
        JsonObject counts = JsonObject.of(
                "pending",
                claimable,
                "claimed",
                0,
                "running",
                held.size(),
                "completed",
                0,
                "failed",
                0,
                "cancelled",
                0);
        JsonObject type = JsonObject.of("work_type", "train", "claimable", claimable, "held", held.size(), "not_yet", 0)
                .put("oldest_seconds", 0)
                .putNull("limit")
                .put("paused", false)
                .mergeIn(counts);
        return counts.put("total", claimable + held.size()).put("types", JsonObject.of("train", type));
    }

    private JsonObject overview() {
        List<JsonObject> nodes = Stream.concat(held.keySet().stream(), cordons.keySet().stream())
                .distinct()
                .map(this::node)
                .toList();
        return JsonObject.of("nodes", new JsonArray(nodes), "unfinished", held.size());
    }

    private JsonObject node(String node) {
        JsonArray ofNode = new JsonArray();
        cordons.getOrDefault(node, Map.of())
                .forEach((owner, ttl) -> ofNode.add(JsonObject.of("owner", owner, "expires_in_seconds", ttl)
                        .putNull("reason")
                        .put("since", Instant.EPOCH.toString())));
        Item item = held.get(node);
        JsonObject document = JsonObject.of(
                        "node_id", node, "cordons", ofNode, "held", 0, "held_seconds", null, "work", JsonArray.of())
                .put("cordoned", !ofNode.isEmpty())
                .putNull("held_since");
        return item == null
                ? document
                : document.put("held", 1)
                        .put("held_since", item.since().toString())
                        .put(
                                "held_seconds",
                                Duration.between(item.since(), Instant.now()).toMillis() / 1000.0)
                        .put("work", JsonArray.of(item.toJson("since")));
    }
}
