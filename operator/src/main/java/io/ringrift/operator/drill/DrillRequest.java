package io.ringrift.operator.drill;

import io.ringrift.operator.api.RingRiftCluster;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The annotation that asks for a drill. It names the resource's uid and the time, so that a copy in a backup or a
 * manifest starts nothing.
 *
 * @param to the stage that a rollback drill goes down to; empty for a failover drill
 */
public record DrillRequest(Optional<Integer> to, String uid, Instant at) {
    static final String ANNOTATION = "ringrift.io/drill";
    static final String FORMS = "\"rollback to=STAGE uid=UID at=TIME\" and \"failover uid=UID at=TIME\"";

    private static final Pattern FORM = Pattern.compile("(?:rollback to=([0-9])|failover) uid=(\\S+) at=(\\S+)");

    /** The status repeats the text. No valid request is nearly this long. */
    private static final int LONGEST = 200;

    /** The annotation's value, if the resource has one. */
    public static Optional<String> text(RingRiftCluster cluster) {
        return Optional.ofNullable(cluster.getMetadata().getAnnotations())
                .map(annotations -> annotations.get(ANNOTATION))
                .map(text -> text.codePoints()
                        .limit(LONGEST)
                        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                        .toString()
                        .strip())
                .filter(text -> !text.isEmpty());
    }

    /** Returns nothing if the text is not a request. */
    static Optional<DrillRequest> parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            Optional<Integer> to = Optional.ofNullable(parts.group(1)).map(Integer::valueOf);
            return Optional.of(new DrillRequest(to, parts.group(2), Instant.parse(parts.group(3))));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
