package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Warns of names that the cluster does not know, because a typo in them would otherwise do nothing in silence. */
final class Names {
    private static final List<String> STATUSES =
            List.of("pending", "claimed", "running", "completed", "failed", "cancelled");
    private static final Patience ONCE = Patience.of(Duration.ZERO);

    private Names() {}

    static void checkType(Api api, String type) {
        try {
            JsonNode stats = api.with(ONCE).get("/work/stats?by=type");
            if (stats.path("more_types").asInt() == 0) {
                List<String> known = Json.elements(stats.path("types"))
                        .map(WorkType::new)
                        .filter(counts -> STATUSES.stream().anyMatch(status -> counts.count(status) > 0))
                        .map(WorkType::name)
                        .toList();
                check("work type", type, known);
            }
        } catch (RingRiftException unanswered) {
            // The request that follows reports what is wrong.
        }
    }

    static void checkNode(Api api, String nodeId) {
        try {
            Stream<JsonNode> members =
                    Json.elements(api.with(ONCE).get("/members").path("members"));
            // A worker on a machine without an agent is known only by what it holds.
            Stream<JsonNode> busy = Json.elements(
                            api.with(ONCE).get("/members/work").path("nodes"))
                    .filter(node -> node.path("held").asInt() > 0);
            check(
                    "node",
                    nodeId,
                    Stream.concat(members, busy)
                            .map(node -> node.path("node_id").asText())
                            .toList());
        } catch (RingRiftException unanswered) {
            // The request that follows reports what is wrong.
        }
    }

    static void checkSweep(Api api, String name) {
        try {
            if (api.with(ONCE).find(SweepRequests.path(name)).isEmpty()) {
                check("sweep", name, sweeps(api, ""));
            }
        } catch (RingRiftException unanswered) {
            // The request that follows reports what is wrong.
        }
    }

    /** Warns if a prefix that looks like the name of one sweep also selects others. */
    static void checkPrefix(Api api, String prefix) {
        try {
            List<String> names = prefix.isEmpty() ? List.of() : sweeps(api, "&prefix=" + Api.segment(prefix));
            if (names.size() > 1) {
                Log.write(
                        Level.WARNING,
                        "The prefix '" + prefix + "' spans " + names.size() + " sweeps, among them " + names.getFirst()
                                + " and " + names.get(1) + ". To select one, use inSweep(name) or the filter 'sweep'.");
            }
        } catch (RingRiftException unanswered) {
            // The request that follows reports what is wrong.
        }
    }

    private static List<String> sweeps(Api api, String filter) {
        return Json.elements(
                        api.with(ONCE).get("/work-sweeps?limit=1000" + filter).path("sweeps"))
                .map(sweep -> sweep.path("name").asText())
                .toList();
    }

    private static void check(String kind, String name, Collection<String> known) {
        if (!known.contains(name)) {
            Log.write(Level.WARNING, "Unknown " + kind + " '" + name + "'." + suggestion(name, known));
        }
    }

    static String suggestion(String name, Collection<String> known) {
        return known.stream()
                .min(Comparator.comparingInt(other -> editDistance(name, other)))
                .filter(nearest -> editDistance(name, nearest) <= Math.max(2, name.length() / 3))
                .map(nearest -> " Did you mean '" + nearest + "'?")
                .orElse("");
    }

    private static int editDistance(String one, String other) {
        String from = one.toLowerCase(Locale.ROOT);
        String to = other.toLowerCase(Locale.ROOT);
        int[] row = IntStream.rangeClosed(0, to.length()).toArray();
        for (int i = 0; i < from.length(); i++) {
            int diagonal = row[0]++;
            for (int j = 1; j < row.length; j++) {
                int replaced = diagonal + (from.charAt(i) == to.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[to.length()];
    }
}
