package io.ringrift.operator.agents;

import io.ringrift.operator.observation.Demand;
import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.observation.MemberStates;
import io.ringrift.operator.observation.SuspendedWork;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads what agents answer about the work queue. An answer that cannot be used is a {@link BadAnswerException}. */
final class QueueDocuments {
    private static final Pattern CODE = Pattern.compile("[A-Z_]{1,40}");

    private QueueDocuments() {}

    /** The message is a phrase for the status, and quotes nothing of the answer but its status and error code. */
    static final class BadAnswerException extends RuntimeException {
        private static final long serialVersionUID = 1;

        BadAnswerException(String phrase) {
            super(phrase, null, false, false);
        }
    }

    /**
     * One node that holds work or is cordoned.
     *
     * @param cordons the seconds that each has left, by owner; infinite if it does not expire
     */
    record Node(String id, Optional<HeldWork> work, Map<String, Double> cordons) {
        /** The same node with the work of both. */
        Node plus(Node other) {
            return new Node(
                    id, Stream.concat(work.stream(), other.work.stream()).reduce(HeldWork::plus), cordons);
        }
    }

    /**
     * The answer of {@code GET /members/work}.
     *
     * @param takesCordons false for older agents. The first cordon makes the log unreadable for those, so a cluster
     *     without work and cordons is spared it too
     */
    record Overview(List<Node> nodes, boolean takesCordons) {}

    /**
     * One page of {@code GET /work}.
     *
     * @param holders one for each item
     */
    record Page(List<Node> holders, Optional<String> next) {}

    static Overview overview(AgentClient.Answer answer, Instant now) {
        return read(
                answer,
                json -> new Overview(
                        objects(json.getJsonArray("nodes"))
                                .map(node -> node(node, now))
                                .toList(),
                        json.getLong("unfinished") > 0
                                || !json.getJsonArray("nodes").isEmpty()));
    }

    /** Reads the answer of {@code GET /raft/suspended}. */
    static SuspendedWork suspended(AgentClient.Answer answer, Instant now) {
        return read(
                answer,
                json -> new SuspendedWork(
                        json.getLong("applied_index"),
                        json.getLong("pending"),
                        objects(json.getJsonArray("nodes"))
                                .map(node -> node(node, now))
                                .filter(node -> node.work().isPresent())
                                .collect(Collectors.toMap(
                                        Node::id, node -> node.work().orElseThrow()))));
    }

    static Node node(AgentClient.Answer answer, Instant now) {
        return read(answer, json -> node(json, now));
    }

    static Page page(AgentClient.Answer answer) {
        return read(
                answer,
                json -> new Page(
                        objects(json.getJsonArray("items"))
                                .map(QueueDocuments::holder)
                                .toList(),
                        Optional.ofNullable(json.getString("next"))));
    }

    /** Sums up these work types in the answer of {@code GET /work/stats?by=type}. */
    static Demand demand(AgentClient.Answer answer, List<String> workTypes) {
        return read(
                answer,
                json -> workTypes.stream()
                        .distinct()
                        .map(json.getJsonObject("types")::getJsonObject)
                        .filter(Objects::nonNull)
                        .map(QueueDocuments::demand)
                        .reduce(Demand.NONE, Demand::plus));
    }

    private static Demand demand(JsonObject type) {
        long held = type.getLong("held");
        long allowed = type.getBoolean("paused")
                ? 0
                : Objects.requireNonNullElse(type.getLong("limit"), Long.MAX_VALUE) - held;
        return new Demand(
                Math.clamp(allowed, 0, type.getLong("claimable").longValue()),
                held,
                type.getLong("completed") + type.getLong("failed"));
    }

    /** Reads the answer of {@code GET /members}. */
    static MemberStates members(AgentClient.Answer answer) {
        return read(answer, json -> {
            Map<Boolean, List<JsonObject>> inPool = objects(json.getJsonArray("members"))
                    .collect(Collectors.partitioningBy(member -> member.getString("pool") != null));
            List<JsonObject> pools = inPool.get(true);
            List<JsonObject> others = inPool.get(false);
            return new MemberStates(
                    ids(pools, "ALIVE", "SUSPECTED"),
                    ids(pools, "FAILED"),
                    ids(pools, "LEFT"),
                    ids(others, "ALIVE").size()
                            > ids(others, "SUSPECTED", "FAILED").size());
        });
    }

    private static Set<String> ids(List<JsonObject> members, String... states) {
        return members.stream()
                .filter(member -> List.of(states).contains(member.getString("state")))
                .map(member -> member.getString("node_id"))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Reads the answer of {@code POST /members/ID/evicted}. */
    static List<String> workIds(AgentClient.Answer answer) {
        return read(
                answer,
                json -> json.getJsonArray("work_ids").stream()
                        .map(String.class::cast)
                        .toList());
    }

    static boolean hasCode(AgentClient.Answer answer, String code) {
        return answer.status() != HttpURLConnection.HTTP_OK && code(answer).equals(Optional.of(code));
    }

    private static Node node(JsonObject json, Instant now) {
        Map<String, Double> cordons = objects(json.getJsonArray("cordons"))
                .collect(Collectors.toMap(
                        cordon -> cordon.getString("owner"),
                        cordon -> Objects.requireNonNullElse(
                                cordon.getDouble("expires_in_seconds"), Double.POSITIVE_INFINITY)));
        // The age is used, because the state's clock need not agree with the operator's.
        Optional<HeldWork> work = objects(json.getJsonArray("work"))
                .findFirst()
                .map(oldest -> new HeldWork(
                        json.getInteger("held"),
                        oldest.getString("work_id"),
                        now.minusMillis(Math.round(1000 * json.getDouble("held_seconds")))));
        return new Node(Objects.requireNonNull(json.getString("node_id")), work, cordons);
    }

    private static Node holder(JsonObject item) {
        var work = new HeldWork(1, item.getString("work_id"), Instant.parse(item.getString("changed_at")));
        return new Node(Objects.requireNonNull(item.getString("claimed_by")), Optional.of(work), Map.of());
    }

    private static Stream<JsonObject> objects(JsonArray array) {
        return IntStream.range(0, array.size()).mapToObj(array::getJsonObject);
    }

    private static <T> T read(AgentClient.Answer answer, Function<JsonObject, T> document) {
        if (answer.status() != HttpURLConnection.HTTP_OK) {
            throw new BadAnswerException("it answered " + answer.status()
                    + code(answer).map(code -> " " + code).orElse(""));
        }
        try {
            return document.apply(new JsonObject(answer.body()));
        } catch (RuntimeException malformed) {
            throw new BadAnswerException("its answer cannot be read");
        }
    }

    private static Optional<String> code(AgentClient.Answer answer) {
        try {
            return Optional.ofNullable(new JsonObject(answer.body()).getString("code"))
                    .filter(CODE.asMatchPredicate());
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }
}
