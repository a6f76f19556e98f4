package io.ringrift.agent.http.validation;

import io.ringrift.agent.http.message.ApiException;
import io.vertx.core.MultiMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The query parameters and headers of a route.
 *
 * @param strict parameters that are not listed are refused: a typing error must not change what a read means
 */
public record Query(Map<String, Check> parameters, Map<String, Check> headers, boolean strict) {
    public static final String EPOCH = "Ringrift-Epoch";

    private static final String ONCE = "has several values; give it once";

    /** Whatever is asked for. */
    public static final Query ANY = new Query(Map.of(), Map.of(), false);

    /** No parameter. */
    public static final Query NONE = new Query(Map.of(), Map.of(), true);

    /** For a change that concerns only the caller's own process. A leader's client sends its epoch with it, to no effect. */
    public static final Query OF_CALLER = new Query(Map.of(), Map.of(EPOCH, Check.digits(0, Long.MAX_VALUE)), true);

    /** @throws ApiException INVALID_REQUEST */
    public void check(MultiMap query, MultiMap headerValues) {
        Map<String, Object> problems = new TreeMap<>();
        for (String name : query.names()) {
            Check check = parameters.get(name);
            if (check == null && strict) {
                problems.put(name, Problems.unknown(new TreeMap<>(parameters).keySet()));
            } else if (check != null && !check.holds().test(query.get(name))) {
                problems.put(name, "must be " + check.allowed());
            } else if (check != null && differ(query.getAll(name))) {
                problems.put(name, ONCE);
            }
        }
        Problems.refuse("parameter", problems);
        Map<String, Object> headerProblems = new HashMap<>();
        headers.forEach((name, check) -> {
            String value = headerValues.get(name);
            if (value != null && !check.holds().test(value)) {
                headerProblems.put(name, "must be " + check.allowed());
            } else if (value != null && differ(headerValues.getAll(name))) {
                headerProblems.put(name, ONCE);
            }
        });
        Problems.refuse("header", headerProblems);
    }

    private static boolean differ(List<String> values) {
        return values.size() > 1 && values.stream().distinct().count() > 1;
    }
}
