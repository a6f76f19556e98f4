package io.ringrift.agent.http.validation;

import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Turns what is wrong with a request into its answer. */
public final class Problems {
    private static final int MAX_SHOWN = 5;
    private static final String UNKNOWN = "is not known; known are ";

    private Problems() {}

    /** The problem of a name that is not among these. */
    static String unknown(Collection<String> known) {
        return UNKNOWN + String.join(", ", known);
    }

    /**
     * @param kind what the keys of {@code problems} are, for example "field"
     * @param problems name to what is wrong with it, as the rest of a sentence
     * @throws ApiException INVALID_REQUEST unless there is none
     */
    public static void refuse(String kind, Map<String, Object> problems) {
        if (problems.isEmpty()) {
            return;
        }
        String sentence = problems.entrySet().stream()
                .limit(MAX_SHOWN)
                .map(problem -> kind + " " + problem.getKey() + " " + problem.getValue())
                .collect(Collectors.joining("; "));
        JsonObject details = new JsonObject().put(kind + "s", new JsonObject(problems));
        List<String> unknown = problems.keySet().stream()
                .filter(name -> problems.get(name) instanceof String text && text.startsWith(UNKNOWN))
                .toList();
        if (!unknown.isEmpty()) {
            details.put("unknown", new JsonArray(unknown));
        }
        throw new ApiException(
                ErrorCode.INVALID_REQUEST,
                Character.toUpperCase(sentence.charAt(0)) + sentence.substring(1) + ".",
                details);
    }
}
