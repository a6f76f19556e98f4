package io.ringrift.agent.api.state;

import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.http.message.Request;
import io.ringrift.agent.http.validation.Check;
import io.ringrift.agent.state.model.Command;
import io.vertx.core.Future;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Holds the results of a submitter that releases what it reads. It says so in a header, because the submission is to
 * succeed also during the rolling upgrade from 0.10.0, whose agents cannot hold results by default.
 */
final class DefaultHolds {
    static final String HEADER = "Ringrift-Hold";
    static final Check VALUE = Check.oneOf("until-read");

    /** Long enough for a laptop that is closed over a weekend. */
    static final long MILLIS = Duration.ofDays(3).toMillis();

    private static final System.Logger LOG = System.getLogger(DefaultHolds.class.getName());
    private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

    private DefaultHolds() {}

    /** @param command makes the submission, with or without default holds */
    static Future<Reply> submit(RouteBuilder routes, Request request, Function<Boolean, Command> command) {
        if (!request.headers().contains(HEADER)) {
            return routes.ask(request, command.apply(false));
        }
        return routes.ask(request, command.apply(true))
                .recover(failure -> failure instanceof ApiException error && error.code() == ErrorCode.UPGRADE_PENDING
                        ? withoutHolds(routes, request, command.apply(false))
                        : Future.failedFuture(failure));
    }

    private static Future<Reply> withoutHolds(RouteBuilder routes, Request request, Command command) {
        if (!HAS_WARNED.getAndSet(true)) {
            LOG.log(
                    Level.WARNING,
                    "[Raft] Work is submitted without a default hold until every voter has been seen"
                            + " upgraded. Its results may be forgotten if the replicated state is full.");
        }
        return routes.ask(request, command);
    }
}
