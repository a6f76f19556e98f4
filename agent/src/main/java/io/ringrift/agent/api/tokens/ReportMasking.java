package io.ringrift.agent.api.tokens;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringrift.agent.config.Secret;
import io.ringrift.agent.config.tokens.LimitedTokens;
import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.http.AccessRules;
import io.ringrift.agent.http.Route;
import io.ringrift.agent.http.message.RawJson;
import io.ringrift.agent.http.message.Request;
import io.ringrift.agent.output.PartEndings;
import io.ringrift.agent.output.Span;
import io.ringrift.agent.security.Credential;
import io.ringrift.agent.security.TokenMask;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Masks the cluster's tokens in all that a job reports, before it is stored or forwarded. Jobs have a token in their
 * environment, and readers of the state must not get it. On the REST server's event loop only.
 */
public final class ReportMasking {
    private static final List<String> PATHS = List.of("/work/{id}/", "/work-bulk/complete", "/jobs/{id}/complete");

    private final Credential credential;
    private final Supplier<AgentView> view;
    private final PartEndings endings = new PartEndings();

    public ReportMasking(Credential credential, Supplier<AgentView> view) {
        this.credential = credential;
        this.view = view;
    }

    /** The same routes. Those that take reports get masked bodies. */
    public List<Route> around(List<Route> routes) {
        return routes.stream()
                .map(route -> takesReports(route) ? masking(route) : route)
                .toList();
    }

    private static boolean takesReports(Route route) {
        return route.method().equals("POST") && PATHS.stream().anyMatch(route.path()::startsWith);
    }

    private Route masking(Route route) {
        return new Route(route.method(), route.path(), route.access(), route.body(), route.query(), request -> {
            TokenMask mask = maskFor(request);
            Stream<?> reports = request.body() instanceof JsonArray many ? many.stream() : Stream.of(request.body());
            reports.forEach(report -> mask(request, (JsonObject) report, mask));
            return route.handler().apply(request);
        });
    }

    private TokenMask maskFor(Request request) {
        List<Secret> secrets = new ArrayList<>(credential.known());
        AccessRules.bearer(request.headers())
                .filter(LimitedTokens::isLimited)
                .ifPresent(token -> secrets.add(new Secret(LimitedTokens.randomPart(token))));
        return new TokenMask(secrets, view.get().config().security().limitedTokens());
    }

    private void mask(Request request, JsonObject report, TokenMask mask) {
        maskJson(report, "result", mask::inData);
        maskJson(report, "progress", mask::inData);
        maskJson(report, "error", mask::inMessage);
        if (report.getValue("reason") instanceof String reason) {
            report.put("reason", new String(mask.inPart(reason.getBytes(UTF_8)), UTF_8));
        }
        if (report.getValue("text") instanceof String text) {
            Span part = new Span(report.getLong("offset"), text.getBytes(UTF_8));
            var attempt = new PartEndings.Attempt(
                    request.path().get("id"), report.getInteger("attempt"), report.getString("node_id"));
            byte[] masked = mask.inPart(endings.extend(attempt, part));
            byte[] own = Arrays.copyOfRange(masked, masked.length - part.bytes().length, masked.length);
            report.put("text", new String(own, UTF_8));
        }
    }

    private static void maskJson(JsonObject report, String field, UnaryOperator<byte[]> mask) {
        if (report.getMap().get(field) instanceof RawJson json) {
            report.getMap().put(field, new RawJson(mask.apply(json.utf8())));
        }
    }
}
