package io.ringrift.agent.http;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Path templates as OpenAPI writes them, {@code /work/{id}/start}. */
public final class PathTemplate {
    private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");

    /** The variable that may hold slashes, and is the last of its path. */
    private static final String KEY = "key";

    private PathTemplate() {}

    public static Set<String> variables(String template) {
        Set<String> names = new LinkedHashSet<>();
        VARIABLE.matcher(template).results().forEach(match -> names.add(match.group(1)));
        return names;
    }

    /**
     * The variables as the client wrote them. The router matches a path that was made plain, without double slashes and dots; a key may have both, and
     * two keys must not become one.
     *
     * @param path as it was sent, its escapes well formed
     * @param matched by the router
     */
    static Map<String, String> values(String template, String path, Map<String, String> matched) {
        int slot = template.indexOf("{" + KEY + "}");
        String decoded = new QueryStringDecoder(path).path();
        if (slot < 0 || !decoded.startsWith(template.substring(0, slot))) {
            return matched;
        }
        Map<String, String> values = new HashMap<>(matched);
        values.put(KEY, decoded.substring(slot));
        return values;
    }

    /** The regular expression, with named groups, that Vert.x matches with. A key may hold slashes; every other variable is one segment. */
    static String regex(String template) {
        StringBuilder regex = new StringBuilder();
        Matcher matcher = VARIABLE.matcher(template);
        int from = 0;
        while (matcher.find()) {
            String name = matcher.group(1);
            regex.append(Pattern.quote(template.substring(from, matcher.start())))
                    .append("(?<")
                    .append(name)
                    .append(name.equals(KEY) ? ">.+)" : ">[^/]+)");
            from = matcher.end();
        }
        return regex.append(Pattern.quote(template.substring(from))).toString();
    }
}
