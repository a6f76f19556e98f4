package io.ringrift.agent.handover.io;

import io.ringrift.agent.config.Token;
import io.ringrift.agent.handover.Attempts;
import io.ringrift.agent.handover.ProgramReport;
import io.ringrift.agent.handover.ProgramWatch;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** The JSON of reports and attempts between agents. Whatever is missing or unknown counts as nothing. */
final class ProgramJson {
    private static final String REPORT = "programs";

    private ProgramJson() {}

    static JsonObject put(JsonObject message, ProgramReport report) {
        return report.isEmpty()
                ? message
                : message.put(
                        REPORT,
                        JsonObject.of(
                                "ready", report.ready(),
                                "expected", report.expected(),
                                "poller", report.poller().token(),
                                "unchanged_s", report.unchangedFor().toSeconds()));
    }

    static ProgramReport report(JsonObject message) {
        if (!(message.getValue(REPORT) instanceof JsonObject said)) {
            return ProgramReport.NONE;
        }
        return new ProgramReport(
                count(said.getValue("ready")),
                count(said.getValue("expected")),
                Token.of(said.getValue("poller"), ProgramWatch.State.NONE),
                Duration.ofSeconds(count(said.getValue("unchanged_s"))));
    }

    static JsonObject offer(Attempts attempts) {
        return JsonObject.of(
                "handovers", new JsonArray(attempts.handovers()),
                "failed", new JsonArray(List.copyOf(attempts.failed())));
    }

    /** @param offer has been checked by its route */
    static Attempts attempts(JsonObject offer) {
        return new Attempts(
                members(offer.getJsonArray("handovers")), Set.copyOf(members(offer.getJsonArray("failed"))));
    }

    private static List<String> members(JsonArray nodeIds) {
        return nodeIds.stream().map(String.class::cast).toList();
    }

    private static int count(Object value) {
        return value instanceof Number number ? Math.clamp(number.longValue(), 0, Integer.MAX_VALUE) : 0;
    }
}
