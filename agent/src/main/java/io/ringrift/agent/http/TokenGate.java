package io.ringrift.agent.http;

import io.ringrift.agent.config.tokens.LimitedToken;
import io.ringrift.agent.http.message.ApiException;
import io.vertx.core.MultiMap;
import java.util.Optional;

/** Decides about requests with a limited token. Every refusal is an {@link ApiException}. */
public interface TokenGate {
    /** Returns the request's valid token, or nothing if {@link AccessRules} is to decide about the request. */
    Optional<LimitedToken> identify(MultiMap headers);

    /** Returns the route with the checks that this token needs, or refuses it. */
    Route restrict(Route route, LimitedToken token);

    /** The refusal for a token that was revoked or has expired since {@link #identify}. */
    Optional<ApiException> refusal(LimitedToken token);
}
