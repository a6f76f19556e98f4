package io.ringrift.operator.rollout.hooks;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.TrustOptions;
import java.net.URI;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * One request to a URL that a resource names. Whoever may write resources must not reach through the operator what he cannot reach himself: only hosts that the
 * operator's administrator allows are called, redirects are not followed, and of an answer nothing but its code is read. What is said of it names the host
 * alone, for a path may be a credential.
 */
final class HookCalls {
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int MOST_WAITING = 100;
    private static final int LONGEST_REPLY = 64 * 1024;

    private final HttpClient http;
    private final Set<String> hosts;
    private final HookTrust trust;

    /** @param hosts that may be called, in lower case */
    HookCalls(Vertx vertx, Set<String> hosts, HookTrust trust) {
        this.trust = trust;
        this.hosts = Set.copyOf(hosts);
        this.http = vertx.createHttpClient(new HttpClientOptions()
                .setTrustOptions(TrustOptions.wrap(trust.managers()))
                .setKeepAlive(false)
                .setConnectTimeout(TIMEOUT_MILLIS)
                .setSslHandshakeTimeout(TIMEOUT_MILLIS)
                .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS)
                .setMaxWaitQueueSize(MOST_WAITING));
    }

    /** Why it did not answer 2xx, for a sentence; empty: it did. Does not fail. */
    Future<Optional<String>> get(String url) {
        return call(HttpMethod.GET, url, Buffer.buffer());
    }

    /** The same, with something to read. */
    Future<Optional<String>> post(String url, JsonObject document) {
        return call(HttpMethod.POST, url, document.toBuffer());
    }

    /** The status code and the body of an answer. */
    record Reply(int code, Buffer body) {}

    /** Posts to a URL that the administrator has named, not a resource, and reads a short answer. */
    Future<Reply> postForm(String url, Map<String, String> headers, Buffer form) {
        return Future.succeededFuture(new RequestOptions())
                .map(options -> {
                    headers.forEach(options::putHeader);
                    return options.setAbsoluteURI(url)
                            .setMethod(HttpMethod.POST)
                            .setFollowRedirects(false)
                            .setIdleTimeout(TIMEOUT_MILLIS)
                            .putHeader("Content-Type", "application/x-www-form-urlencoded");
                })
                .compose(http::request)
                .compose(request -> request.send(form).compose(HookCalls::read))
                .timeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static Future<Reply> read(HttpClientResponse response) {
        Buffer body = Buffer.buffer();
        response.handler(part -> {
            if (body.length() + part.length() > LONGEST_REPLY) {
                response.request().reset();
            } else {
                body.appendBuffer(part);
            }
        });
        return response.end().map(end -> new Reply(response.statusCode(), body));
    }

    private Future<Optional<String>> call(HttpMethod method, String url, Buffer body) {
        Optional<String> named = host(url);
        if (named.isEmpty()) {
            return Future.succeededFuture(Optional.of("the URL has no valid host"));
        }
        String host = named.get();
        if (!hosts.contains(host)) {
            return Future.succeededFuture(
                    Optional.of(host + " is not an allowed host; add it to the chart's hooks.hosts"));
        }
        return Future.succeededFuture(new RequestOptions())
                .map(options -> options.setAbsoluteURI(url)
                        .setMethod(method)
                        .setFollowRedirects(false)
                        .putHeader("Content-Type", "application/json"))
                .compose(http::request)
                .compose(request -> request.send(body)
                        .map(response -> response.statusCode())
                        // Nobody reads the rest.
                        .onComplete(head -> request.reset()))
                .timeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .map(code -> code / 100 == 2 ? Optional.<String>empty() : Optional.of(host + " answered " + code))
                .otherwise(failure -> Optional.of(explain(host, failure)));
    }

    /** Why a request has failed, for a sentence. */
    String explain(String host, Throwable failure) {
        boolean untrusted = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(CertificateException.class::isInstance);
        if (!untrusted) {
            return host + " did not answer (" + failure.getClass().getSimpleName() + ")";
        }
        return "the certificate of " + host + " is not trusted: "
                + trust.problem()
                        .orElse(
                                "it must be valid, name that host, and chain to a public CA or to the chart's hooks.ca");
    }

    private static Optional<String> host(String url) {
        try {
            return Optional.ofNullable(URI.create(url).getHost()).map(host -> host.toLowerCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
