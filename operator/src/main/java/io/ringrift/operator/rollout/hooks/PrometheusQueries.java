package io.ringrift.operator.rollout.hooks;

import io.ringrift.operator.api.PrometheusSpec;
import io.ringrift.operator.rollout.QueryResults;
import io.ringrift.operator.rollout.QueryResults.Result;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Asks the queries of all clusters, and remembers the answers for a moment. Nothing here waits. Thread-safe. */
public final class PrometheusQueries {
    /** How often a cluster that depends on its queries has to ask. */
    public static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final Duration ASK_AGAIN = INTERVAL.minusSeconds(1);
    private static final Duration VALID = Duration.ofSeconds(20);

    private final Optional<PrometheusServer> server;
    private final Supplier<HookCalls> calls;
    private final InstantSource clock;

    /** By query, so that clusters with the same one share a request. */
    private final Map<PrometheusQuery, Instant> asked = Hooks.remembered();

    private final Map<PrometheusQuery, Answer> answers = Hooks.remembered();

    private record Answer(Result result, Instant at) {}

    PrometheusQueries(Optional<PrometheusServer> server, Supplier<HookCalls> calls, InstantSource clock) {
        this.server = server;
        this.calls = calls;
        this.clock = clock;
    }

    /** What was answered lately. */
    public synchronized QueryResults results(PrometheusSpec spec) {
        return new QueryResults(
                failIf(spec).map(this::result).orElse(Result.UNSET),
                holdWhile(spec).map(this::result).orElse(Result.UNSET));
    }

    /** Sends the queries, unless they were sent a moment ago. */
    public void ask(PrometheusSpec spec) {
        failIf(spec).ifPresent(this::ask);
        holdWhile(spec).ifPresent(this::ask);
    }

    private static Optional<PrometheusQuery> failIf(PrometheusSpec spec) {
        return Optional.ofNullable(spec.failIf()).map(text -> new PrometheusQuery("failIf", text));
    }

    private static Optional<PrometheusQuery> holdWhile(PrometheusSpec spec) {
        return Optional.ofNullable(spec.holdWhile()).map(text -> new PrometheusQuery("holdWhile", text));
    }

    private Result result(PrometheusQuery query) {
        if (server.isEmpty()) {
            return query.error("no Prometheus server is configured; set the chart's prometheus.url");
        }
        return Optional.ofNullable(answers.get(query))
                .filter(answer -> clock.instant().isBefore(answer.at().plus(VALID)))
                .map(Answer::result)
                .orElseGet(query::pending);
    }

    private void ask(PrometheusQuery query) {
        if (server.isPresent() && isDue(query)) {
            send(server.get(), query).onSuccess(result -> remember(query, result));
        }
    }

    private Future<Result> send(PrometheusServer to, PrometheusQuery query) {
        Optional<String> problem = to.problem();
        if (problem.isPresent()) {
            return Future.succeededFuture(query.error(problem.get()));
        }
        HookCalls http = calls.get();
        String url = to.url() + "/api/v1/query";
        return http.postForm(url, to.headers(), query.form(true))
                // Google's managed Prometheus refuses parameters that it does not know.
                .compose(reply -> reply.code() == 400
                        ? http.postForm(url, to.headers(), query.form(false))
                        : Future.succeededFuture(reply))
                .map(reply -> query.read(reply.code(), reply.body()))
                .otherwise(failure -> query.error(http.explain("Prometheus", failure)));
    }

    private synchronized boolean isDue(PrometheusQuery query) {
        Instant now = clock.instant();
        boolean due = !now.isBefore(asked.getOrDefault(query, Instant.EPOCH).plus(ASK_AGAIN));
        if (due) {
            asked.put(query, now);
        }
        return due;
    }

    private synchronized void remember(PrometheusQuery query, Result result) {
        answers.put(query, new Answer(result, clock.instant()));
    }
}
