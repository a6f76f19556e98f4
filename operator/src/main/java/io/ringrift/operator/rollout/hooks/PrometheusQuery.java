package io.ringrift.operator.rollout.hooks;

import io.ringrift.operator.rollout.QueryResults.Outcome;
import io.ringrift.operator.rollout.QueryResults.Result;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/**
 * One query of a resource, as it is sent and as its answer is read. Whoever edits a resource queries with the
 * operator's token, so only the number of series and the names of alerts are shown.
 *
 * @param field its name in {@code spec.rollout.prometheus}
 */
record PrometheusQuery(String field, String expression) {
    private static final int MOST_NAMES = 5;
    private static final int LONGEST_NAME = 100;
    private static final int LONGEST_ERROR = 300;

    /** By default, Thanos and VictoriaMetrics leave out the series of a store that fails. */
    private static final String OPTIONS = "timeout=4s&partial_response=false&deny_partial_response=1";

    /** The server does the counting, so the answer is small. The line break ends a comment in the expression. */
    Buffer form(boolean withOptions) {
        String counted = "topk(" + MOST_NAMES + ", count by (alertname) (" + expression + "\n))";
        return Buffer.buffer(
                (withOptions ? OPTIONS + "&" : "") + "query=" + URLEncoder.encode(counted, StandardCharsets.UTF_8));
    }

    Result pending() {
        return result(Outcome.PENDING, "is being evaluated");
    }

    Result error(String why) {
        return result(Outcome.ERROR, "has no answer, so the stage is not raised: " + why);
    }

    Result read(int code, Buffer body) {
        // Other errors may quote series. The position refers to the text that was sent, not to the user's.
        if (code == 400) {
            return error("Prometheus refused it: "
                    + shorten(refusal(body).replaceFirst("^.*?\\d+:\\d+: ", ""), LONGEST_ERROR));
        }
        try {
            JsonObject answer = new JsonObject(body);
            if (code == 200
                    && answer.getValue("data") instanceof JsonObject data
                    && data.getValue("result") instanceof JsonArray result) {
                return result.isEmpty() && isPartial(answer)
                        ? error("Prometheus warns that its result may be incomplete; try the query there")
                        : series(result);
            }
            return error(unexpected(code));
        } catch (DecodeException | ClassCastException | NumberFormatException | IndexOutOfBoundsException e) {
            return error(unexpected(code));
        }
    }

    /** Google's servers nest the message, and proxies send plain text. */
    private static String refusal(Buffer body) {
        String text = body.toString().strip().replaceAll("\\s+", " ");
        try {
            return switch (new JsonObject(body).getValue("error")) {
                case String message -> message;
                case JsonObject nested when nested.getValue("message") instanceof String message -> message;
                case null, default -> text;
            };
        } catch (DecodeException notJson) {
            return text.isEmpty() ? "400 without a message" : text;
        }
    }

    /** Remarks on the expression begin with "PromQL". Other warnings come from a store that could not be read. */
    private static boolean isPartial(JsonObject answer) {
        return Boolean.TRUE.equals(answer.getValue("isPartial"))
                || (answer.getValue("warnings") instanceof JsonArray warnings
                        && warnings.stream()
                                .anyMatch(warning -> !String.valueOf(warning).startsWith("PromQL ")));
    }

    private static String unexpected(int code) {
        return "Prometheus answered " + code
                + switch (code) {
                    case 401, 403 -> "; check the chart's prometheus.tokenSecret and headersSecret";
                    case 422, 503 -> "; try the query there";
                    default -> " without a result; check the chart's prometheus.url";
                };
    }

    private Result series(JsonArray result) {
        List<JsonObject> groups =
                result.stream().limit(MOST_NAMES).map(JsonObject.class::cast).toList();
        if (groups.isEmpty()) {
            return Result.EMPTY;
        }
        long count = groups.stream()
                .map(group -> group.getJsonArray("value", new JsonArray()).getString(1))
                .mapToLong(value -> (long) Double.parseDouble(value))
                .sum();
        List<String> names = groups.stream()
                .map(group -> group.getJsonObject("metric", new JsonObject()).getString("alertname"))
                .filter(Objects::nonNull)
                .map(name -> shorten(name, LONGEST_NAME))
                .sorted()
                .toList();
        return result(
                Outcome.SERIES,
                "returns " + (groups.size() == MOST_NAMES ? "at least " : "") + count + " series"
                        + (names.isEmpty() ? "" : " (" + String.join(", ", names) + ")"));
    }

    private Result result(Outcome outcome, String words) {
        return new Result(outcome, "spec.rollout.prometheus." + field + " " + words);
    }

    private static String shorten(String text, int longest) {
        return text.length() <= longest ? text : text.substring(0, longest) + "...";
    }
}
