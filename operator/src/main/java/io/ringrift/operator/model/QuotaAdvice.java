package io.ringrift.operator.model;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A quota refuses containers that lack a limit or request. If the container is the operator's, users need to be told which field sets it. */
public final class QuotaAdvice {
    private static final String OWN_CONTAINERS = "(?:ringrift-agent|save|restore)";
    private static final Pattern MISSING =
            Pattern.compile("((?:limits|requests)\\.[a-z-]+) for: (?:[a-z0-9-]+,)*" + OWN_CONTAINERS + "(?![a-z0-9-])");

    private QuotaAdvice() {}

    /** Returns the API server's words, followed by the way out if they are such a refusal. */
    public static String addTo(String refusal) {
        List<String> fields = MISSING.matcher(refusal)
                .results()
                .map((MatchResult missing) -> "spec.agent.resources." + missing.group(1))
                .toList();
        return fields.isEmpty()
                ? refusal
                : refusal + ". Set " + String.join(" and ", fields)
                        + " in the RingRiftCluster, or give the namespace a LimitRange with defaults";
    }
}
