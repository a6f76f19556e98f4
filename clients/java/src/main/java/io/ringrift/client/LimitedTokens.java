package io.ringrift.client;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the client has to know of tokens with limited rights. */
final class LimitedTokens {
    private static final Pattern LIMITED = Pattern.compile("rrt_([a-z0-9-]+)_[0-9a-f]{64}");
    private static final int MAX_NODE_ID = 63;

    private LimitedTokens() {}

    /** The node id as this token may use it; empty for the cluster's credential. */
    static Optional<String> ownNode(String token, String nodeId) {
        Matcher limited = LIMITED.matcher(token);
        if (!limited.matches()) {
            return Optional.empty();
        }
        String prefix = limited.group(1) + "--";
        String own = nodeId.startsWith(prefix) ? nodeId : prefix + nodeId;
        return Optional.of(own.substring(0, Math.min(own.length(), MAX_NODE_ID)).replaceAll("-+$", ""));
    }

    /** Whether a limited token was revoked or has expired. Waiting does not help then. */
    static boolean isRevoked(ApiException refused) {
        return refused.is("UNAUTHORIZED")
                && refused.details().path("reason").asText().startsWith("token_");
    }
}
