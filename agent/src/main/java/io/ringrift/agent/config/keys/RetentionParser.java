package io.ringrift.agent.config.keys;

import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The type of a key that says how long finished work stays. */
final class RetentionParser {
    static final ValueType<Duration> TYPE = new ValueType<>(
            "from 1s to 365d, a whole number of seconds or with a unit (90s, 30m, 24h, 7d)", RetentionParser::parse);

    private static final Pattern TIME = Pattern.compile("([0-9]{1,9})([smhd]?)");
    private static final Map<String, Long> SECONDS = Map.of("", 1L, "s", 1L, "m", 60L, "h", 3_600L, "d", 86_400L);
    private static final Duration LONGEST = Duration.ofDays(365);

    private RetentionParser() {}

    private static Duration parse(String text) throws InvalidValue {
        Matcher matcher = TIME.matcher(text);
        if (!matcher.matches()) {
            throw new InvalidValue("is not a duration");
        }
        Duration time = Duration.ofSeconds(Long.parseLong(matcher.group(1)) * SECONDS.get(matcher.group(2)));
        if (time.isZero() || time.compareTo(LONGEST) > 0) {
            throw new InvalidValue("is out of range");
        }
        return time;
    }
}
