package io.ringrift.operator.rollout.hooks;

import java.util.Map;
import java.util.Optional;

/**
 * The server that the operator's administrator offers for {@code spec.rollout.prometheus}.
 *
 * @param url what comes before {@code /api/v1/query}
 * @param token sent as a bearer token
 */
public record PrometheusServer(String url, Optional<String> token) {
    /** Reads the variables directly, because the configuration would expand a dollar sign in the token. */
    public static Optional<PrometheusServer> of(Map<String, String> environment) {
        return value(environment, "RINGRIFT_PROMETHEUS_URL")
                .map(url -> new PrometheusServer(
                        url.replaceFirst("/+$", ""), value(environment, "RINGRIFT_PROMETHEUS_TOKEN")));
    }

    private static Optional<String> value(Map<String, String> environment, String name) {
        return Optional.ofNullable(environment.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }

    @Override
    public String toString() {
        return "PrometheusServer";
    }
}
