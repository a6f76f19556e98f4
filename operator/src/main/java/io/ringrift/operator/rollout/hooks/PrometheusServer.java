package io.ringrift.operator.rollout.hooks;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The server that the operator's administrator offers for {@code spec.rollout.prometheus}.
 *
 * @param url what comes before {@code /api/v1/query}
 * @param token sent as a bearer token
 * @param headerLines further headers, with "Name: value" on each line; blank if their Secret is missing
 */
public record PrometheusServer(String url, Optional<String> token, Optional<String> headerLines) {
    private static final Pattern HEADER = Pattern.compile("([\\w-]+):\\s*([!-~][ -~]*)");

    /** Reads the variables directly, because the configuration would expand a dollar sign in the token. */
    public static Optional<PrometheusServer> of(Map<String, String> environment) {
        return value(environment, "RINGRIFT_PROMETHEUS_URL")
                .map(url -> new PrometheusServer(
                        url.replaceFirst("/+$", ""),
                        value(environment, "RINGRIFT_PROMETHEUS_TOKEN"),
                        headerLines(environment)));
    }

    private static Optional<String> headerLines(Map<String, String> environment) {
        return Optional.ofNullable(environment.get("RINGRIFT_PROMETHEUS_HEADERS"))
                .or(() -> value(environment, "RINGRIFT_PROMETHEUS_HEADERS_REQUIRED")
                        .map(required -> ""));
    }

    /** An Authorization among the lines replaces the token. */
    Map<String, String> headers() {
        var headers = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        token.ifPresent(bearer -> headers.put("Authorization", "Bearer " + bearer));
        lines().stream()
                .map(HEADER::matcher)
                .filter(Matcher::matches)
                .forEach(line -> headers.put(line.group(1), line.group(2)));
        return headers;
    }

    /** Why nothing is sent: without a header, the wrong tenant might answer. The line may be secret, so it is not quoted. */
    Optional<String> problem() {
        if (headerLines.filter(String::isBlank).isPresent()) {
            return Optional.of("the Secret or key in the chart's prometheus.headersSecret is missing or empty;"
                    + " create it, and restart the operator");
        }
        List<String> lines = lines();
        return lines.stream()
                .filter(line -> !line.isEmpty() && !HEADER.matcher(line).matches())
                .findFirst()
                .map(line -> "line " + (lines.indexOf(line) + 1) + " of the chart's prometheus.headersSecret must be"
                        + " \"Name: value\" in ASCII; correct it, and restart the operator");
    }

    private List<String> lines() {
        return headerLines.orElse("").lines().map(String::strip).toList();
    }

    private static Optional<String> value(Map<String, String> environment, String name) {
        return Optional.ofNullable(environment.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }

    @Override
    public String toString() {
        return "PrometheusServer";
    }
}
