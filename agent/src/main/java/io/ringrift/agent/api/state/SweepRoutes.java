package io.ringrift.agent.api.state;

import static io.ringrift.agent.api.state.RouteBuilder.ID;
import static io.ringrift.agent.http.validation.Check.digits;
import static io.ringrift.agent.http.validation.Check.flag;
import static io.ringrift.agent.http.validation.Check.oneOf;
import static io.ringrift.agent.http.validation.Check.text;
import static io.ringrift.agent.http.validation.Check.texts;
import static io.ringrift.agent.http.validation.Shape.condition;
import static io.ringrift.agent.http.validation.Shape.optional;

import io.ringrift.agent.http.Route;
import io.ringrift.agent.http.validation.Check;
import io.ringrift.agent.http.validation.Shape;
import io.ringrift.agent.state.model.QueueCommands.Action;
import io.ringrift.agent.state.timeline.EndCursor;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The routes that follow or change many work items. They lie outside {@code /work/}, so that no id collides. */
final class SweepRoutes {
    static final Check PREFIX = text(ID);
    static final Check FLAG = oneOf("true", "false");

    private static final Check CURSOR = new Check(
            "now, or the cursor of an earlier answer",
            value -> value instanceof String cursor && EndCursor.parse(cursor).isPresent(),
            false);

    private final RouteBuilder routes;

    SweepRoutes(RouteBuilder routes) {
        this.routes = routes;
    }

    List<Route> table() {
        return Stream.concat(
                        Stream.of(feed()),
                        Stream.of(Action.CANCEL, Action.RETRY, Action.DELETE, Action.ACKNOWLEDGE)
                                .map(this::bulk))
                .toList();
    }

    private Route feed() {
        return routes.readWork(
                "/work-ended",
                RouteBuilder.page(Map.of(
                        "prefix",
                        PREFIX,
                        "type",
                        text(ID),
                        "sweep",
                        text(ID),
                        "brief",
                        FLAG,
                        "cursor",
                        CURSOR,
                        "wait_seconds",
                        digits(0, RouteBuilder.MAX_WAIT_SECONDS),
                        // Only the leader is sure to know the present cursor.
                        "consistency",
                        oneOf("linearizable"))),
                WorkCommands::readEnded);
    }

    private Route bulk(Action action) {
        return routes.change(
                "POST",
                "/work-bulk/" + StateDocuments.lower(action),
                Shape.of(
                        condition("work_ids", texts(1, 1000, ID)),
                        condition("prefix", PREFIX),
                        condition("sweep", text(ID)),
                        condition("type", text(ID)),
                        condition("status", WorkRoutes.STATUS),
                        optional("all", flag()),
                        optional("after", text(ID))),
                request -> WorkCommands.bulk(action, request));
    }
}
