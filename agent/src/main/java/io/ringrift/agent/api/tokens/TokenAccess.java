package io.ringrift.agent.api.tokens;

import io.ringrift.agent.api.state.TokenState;
import io.ringrift.agent.config.tokens.LimitedToken;
import io.ringrift.agent.config.tokens.LimitedTokens;
import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.gateway.api.StateApi;
import io.ringrift.agent.http.AccessRules;
import io.ringrift.agent.http.Route;
import io.ringrift.agent.http.TokenGate;
import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.http.message.Request;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Checks a request with a limited token before anything of it is applied: the token, the route, and the node ids and
 * work types in its body. {@link TokenState} then narrows its commands to the token's work items.
 *
 * @param outside whether it guards the outside port, where no other request is served
 */
public record TokenAccess(Supplier<AgentView> view, StateApi state, WorkerReports workers, boolean outside)
        implements TokenGate {
    private static final String OUTPUT = "GET /work/{id}/output";
    private static final List<String> TYPE_FIELDS = List.of("work_type", "work_types", "next_types");

    @Override
    public Optional<LimitedToken> identify(MultiMap headers) {
        Optional<String> presented = AccessRules.bearer(headers).filter(LimitedTokens::isLimited);
        if (presented.isEmpty() && outside) {
            throw new ApiException(
                    ErrorCode.UNAUTHORIZED,
                    "This port accepts only limited tokens (kubectl ringrift token create), and never"
                            + " the cluster's credential.");
        }
        return presented.map(text -> {
            LimitedToken token = tokens().find(text).orElseThrow(TokenAccess::unknown);
            refusal(token).ifPresent(expired -> {
                throw expired;
            });
            return token;
        });
    }

    @Override
    public Optional<ApiException> refusal(LimitedToken token) {
        Instant now = Instant.now();
        if (token.isExpired(now)) {
            return Optional.of(new ApiException(
                    ErrorCode.UNAUTHORIZED,
                    "The token " + token.name() + " expired at "
                            + token.expires().orElseThrow() + ". Create another with kubectl ringrift token create.",
                    new JsonObject().put("reason", "token_expired")));
        }
        return tokens().isValid(token, now) ? Optional.empty() : Optional.of(unknown());
    }

    @Override
    public Route restrict(Route route, LimitedToken token) {
        String name = route.method() + " " + route.path();
        if (!RoleTable.allows(token, name, outside)) {
            String types = token.types().isEmpty() ? "" : " for the types " + String.join(", ", token.types());
            throw TokenState.forbidden(
                    token,
                    "has the role " + token.role().word() + types + ", which does not allow " + name
                            + (outside ? " on the outside port" : "") + ". SECURITY.md lists what each role allows.");
        }
        return new Route(route.method(), route.path(), route.access(), route.body(), route.query(), request -> {
            values(request.body()).forEach(element -> checkFields(token, (JsonObject) element));
            return name.equals(OUTPUT) && !token.types().isEmpty()
                    ? readOutput(route, request, token)
                    : route.handler().apply(request);
        });
    }

    /** Output is not in the replicated state, so its item is checked first. */
    private Future<Reply> readOutput(Route route, Request request, LimitedToken token) {
        return new TokenState(state, token)
                .requireReadable(request.path().get("id"))
                .compose(readable -> route.handler().apply(request));
    }

    private void checkFields(LimitedToken token, JsonObject body) {
        if (body.getValue("node_id") instanceof String node) {
            checkNode(token, node);
            workers.heard(node);
        }
        TYPE_FIELDS.stream()
                .flatMap(field -> values(body.getValue(field)))
                .filter(type -> !token.allowsType((String) type))
                .findFirst()
                .ifPresent(type -> {
                    throw TokenState.forbidden(
                            token,
                            "is for the work types " + String.join(", ", token.types()) + ", not for " + type + ".");
                });
    }

    private void checkNode(LimitedToken token, String node) {
        if (!node.startsWith(token.nodePrefix())) {
            throw TokenState.forbidden(
                    token,
                    "may not act as the node " + node + ". Use a node_id that begins with " + token.nodePrefix()
                            + ", such as " + token.nodePrefix() + "1.");
        }
        if (view.get().members().stream().anyMatch(member -> member.nodeId().equals(node))) {
            throw TokenState.forbidden(token, "may not act as " + node + ", which is a member. Use another node_id.");
        }
    }

    /** The elements of a list, or the one value. */
    private static Stream<?> values(Object value) {
        return value instanceof JsonArray many ? many.stream() : Stream.ofNullable(value);
    }

    private LimitedTokens tokens() {
        return view.get().config().security().limitedTokens();
    }

    private static ApiException unknown() {
        return new ApiException(
                ErrorCode.UNAUTHORIZED,
                "The token was revoked, or does not belong to this cluster. kubectl ringrift token list"
                        + " shows the tokens.",
                new JsonObject().put("reason", "token_unknown"));
    }
}
