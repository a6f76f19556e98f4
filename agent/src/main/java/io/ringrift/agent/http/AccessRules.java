package io.ringrift.agent.http;

import io.ringrift.agent.config.Printable;
import io.ringrift.agent.config.Secret;
import io.ringrift.agent.security.Credential;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Decides whether a request may do what it asks.
 *
 * @param knownPeer whether a literal address belongs to a configured or known peer
 * @param protectReads whether {@link Route.Access#STATE} is protected now
 */
public record AccessRules(Credential credential, Predicate<String> knownPeer, BooleanSupplier protectReads) {
    private static final String SCHEME = "bearer ";

    /** Istio's proxy passes on the requests of other pods from this loopback address. */
    private static final String MESH_PROXY = "127.0.0.6";

    /** @return why not, as a sentence; empty: go ahead */
    public Optional<String> refusal(Route.Access needed, MultiMap headers, String remoteHost, Duration now) {
        if (needed == Route.Access.OPEN || (needed == Route.Access.STATE && mayReadFreely(headers, remoteHost))) {
            return Optional.empty();
        }
        return credential.current().isPresent()
                ? withCredential(needed, headers, remoteHost, now)
                : withoutCredential(needed, headers, remoteHost);
    }

    /** The token of an Authorization header in the Bearer scheme. */
    public static Optional<String> bearer(MultiMap headers) {
        return Optional.ofNullable(headers.get(HttpHeaders.AUTHORIZATION))
                .filter(header -> header.regionMatches(true, 0, SCHEME, 0, SCHEME.length()))
                .map(header -> header.substring(SCHEME.length()).strip());
    }

    private boolean mayReadFreely(MultiMap headers, String remoteHost) {
        return isOwnPod(remoteHost) ? publicName(headers).isEmpty() : !protectReads.getAsBoolean();
    }

    /** Why the request may come from a web page, as a sentence; empty if it cannot. */
    private static Optional<String> publicName(MultiMap headers) {
        return headers.getAll(HttpHeaders.HOST).stream()
                .filter(host -> !LocalNames.includes(host))
                .findFirst()
                .map(host -> "The Host of this request is " + Printable.of(host)
                        + ", so it may come from a web page. It must be " + LocalNames.ALLOWED
                        + ": call the agent as localhost or by its address.");
    }

    /** Whether a request from this address comes from the agent's own pod. */
    public static boolean isOwnPod(String remoteHost) {
        return isLoopback(remoteHost) && !remoteHost.endsWith(MESH_PROXY);
    }

    private Optional<String> withCredential(Route.Access needed, MultiMap headers, String remoteHost, Duration now) {
        String header = headers.get(HttpHeaders.AUTHORIZATION);
        if (header == null && needed == Route.Access.STATE && isOwnPod(remoteHost)) {
            return publicName(headers)
                    .map(why -> why + " Or send the cluster's credential: Authorization: Bearer TOKEN.");
        }
        if (header == null) {
            String why = needed == Route.Access.STATE
                    ? "This request reads the replicated state from outside the agent's pod, and"
                    : "This request changes something and";
            return Optional.of(why + " needs the cluster's credential: Authorization: Bearer TOKEN.");
        }
        Optional<String> bearer = bearer(headers);
        if (bearer.isEmpty()) {
            return Optional.of("The Authorization header must be: Bearer TOKEN.");
        }
        String token = bearer.get();
        if (!credential.accepts(token, now)) {
            return Optional.of("The credential is not valid for this cluster.");
        }
        if (needed != Route.Access.PEER) {
            credential.usage().sent(new Secret(token), isLoopback(remoteHost), now);
        }
        return Optional.empty();
    }

    private Optional<String> withoutCredential(Route.Access needed, MultiMap headers, String remoteHost) {
        Optional<String> publicName = publicName(headers);
        if (needed != Route.Access.PEER && isOwnPod(remoteHost) && publicName.isPresent()) {
            return publicName;
        }
        if (needed == Route.Access.STATE) {
            return Optional.of("Reads are protected (RINGRIFT_PROTECT_READS) and this agent has no credential, so it"
                    + " answers only loopback. Give the agent and the caller a token in RINGRIFT_CLUSTER_AUTH_TOKEN, or"
                    + " set RINGRIFT_PROTECT_READS=false at the agent to let everybody read.");
        }
        if (headers.contains(HttpHeaders.ORIGIN)) {
            // Any web page can make the browser on this machine send to loopback.
            return Optional.of("This agent has no credential configured and accepts no changes from a browser.");
        }
        if (isLoopback(remoteHost) || needed == Route.Access.PEER && knownPeer.test(remoteHost)) {
            return Optional.empty();
        }
        return Optional.of(
                needed == Route.Access.PEER
                        ? "This agent has no credential configured and accepts messages from loopback and"
                                + " known peers only."
                        : "This agent has no credential configured and accepts changes from loopback only;"
                                + " set RINGRIFT_CLUSTER_AUTH_TOKEN or RINGRIFT_CLUSTER_AUTH_TOKEN_FILE.");
    }

    /** @param host a literal address, IPv6 with or without brackets */
    static boolean isLoopback(String host) {
        String address = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        return address.startsWith("127.")
                || address.equals("::1")
                || address.equals("0:0:0:0:0:0:0:1")
                || address.startsWith("::ffff:127.");
    }
}
