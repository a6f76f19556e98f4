package io.ringrift.agent.http;

import io.ringrift.agent.http.validation.Body;
import io.ringrift.agent.http.validation.Problems;
import io.ringrift.agent.http.validation.Query;
import io.ringrift.agent.http.validation.Shape;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Refuses a condition that is sent where its route does not read it, because the request would act as if it held.
 * {@link Query} and {@link Shape} refuse unknown parameters and fields. Unknown headers must pass, since proxies add some.
 */
final class UnreadConditions {
    /** These headers of HTTP are named like fields. */
    private static final Set<String> STANDARD = Set.of("priority", "digest");

    private UnreadConditions() {}

    /** Whether the request has a body that the route does not take, and that may hold a condition. */
    static boolean mayBeInBody(Route route, MultiMap headers) {
        String length = headers.get(HttpHeaders.CONTENT_LENGTH);
        return route.query().strict()
                && (length == null ? headers.contains(HttpHeaders.TRANSFER_ENCODING) : !length.equals("0"));
    }

    static void refuseHeaders(Route route, MultiMap headers) {
        if (!route.query().strict() || route.access() == Route.Access.PEER) {
            return;
        }
        Map<String, Object> problems = new TreeMap<>();
        for (Map.Entry<String, String> header : headers) {
            if (isCondition(route, header.getKey()) && !isAllowed(route, header.getKey())) {
                problems.put(header.getKey(), "is not read by this route, which takes " + inputs(route));
            }
        }
        Problems.refuse("header", problems);
    }

    /** A leader's client sends its epoch with every read. */
    private static boolean isAllowed(Route route, String header) {
        return (!isChange(route) && header.equalsIgnoreCase(Query.EPOCH))
                || route.query().headers().keySet().stream().anyMatch(header::equalsIgnoreCase);
    }

    private static boolean isCondition(Route route, String header) {
        String name = header.toLowerCase(Locale.ROOT).replace('-', '_');
        String bare = name.startsWith("x_") ? name.substring(2) : name;
        return bare.startsWith("ringrift")
                || bare.endsWith("epoch")
                || (isChange(route) && bare.startsWith("if_"))
                || route.query().parameters().containsKey(name)
                || isOptionalField(route, name);
    }

    /** A request without a required field is refused anyway. */
    private static boolean isOptionalField(Route route, String name) {
        for (Shape.Field field : fields(route)) {
            if (field.name().equals(name)) {
                return !field.required() && !STANDARD.contains(name);
            }
        }
        return false;
    }

    private static boolean isChange(Route route) {
        return !route.method().equals("GET");
    }

    private static List<Shape.Field> fields(Route route) {
        return route.body() instanceof Body.Json json ? json.shape().fields() : List.of();
    }

    private static String inputs(Route route) {
        return listed("headers", route.query().headers().keySet().stream()) + ", "
                + listed("query parameters", route.query().parameters().keySet().stream()) + " and "
                + listed("body fields", fields(route).stream().map(Shape.Field::name));
    }

    private static String listed(String kind, Stream<String> names) {
        List<String> sorted = names.sorted().toList();
        return sorted.isEmpty() ? "no " + kind : "the " + kind + " " + sorted;
    }
}
