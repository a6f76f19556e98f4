package io.ringrift.agent.http;

import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.http.message.Request;
import io.ringrift.agent.http.validation.Body;
import io.ringrift.agent.http.validation.Query;
import io.vertx.core.Future;
import java.util.Set;
import java.util.function.Function;

/**
 * One line of the table of routes.
 *
 * @param path with variables in braces; a last variable named {@code key} takes the rest of the path, slashes included
 * @param query the parameters it knows; others are refused where {@code strictQuery}
 */
public record Route(
        String method, String path, Access access, Body body, Query query, Function<Request, Future<Reply>> handler) {

    /** Who may call it. */
    public enum Access {
        /** Anybody may read this. It must show no content of the replicated state. */
        OPEN,
        /** Reads the replicated state. If reads are protected, it needs the credential except from loopback. */
        STATE,
        /** Changes need the credential; where there is none they are taken from loopback only. */
        CHANGE,
        /** As {@link #CHANGE}, and where there is no credential also from the addresses of known peers. */
        PEER
    }

    public static Route read(String path, Function<Request, Reply> handler) {
        return readAsync(path, request -> Future.succeededFuture(handler.apply(request)));
    }

    public static Route readAsync(String path, Function<Request, Future<Reply>> handler) {
        return new Route("GET", path, Access.OPEN, Body.NONE, Query.ANY, handler);
    }

    /** Names of the variables in the path. */
    public Set<String> variables() {
        return PathTemplate.variables(path);
    }
}
