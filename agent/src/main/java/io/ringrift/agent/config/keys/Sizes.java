package io.ringrift.agent.config.keys;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The type of a key that gives an amount of space. */
final class Sizes {
    static final ValueType<Long> BYTES =
            new ValueType<>("a whole number of bytes, or with a unit (512Ki, 64Mi, 2Gi)", Sizes::bytes);

    private static final Pattern SIZE = Pattern.compile("([0-9]{1,18})(|Ki|Mi|Gi)");
    private static final List<String> UNITS = List.of("", "Ki", "Mi", "Gi");

    private Sizes() {}

    private static long bytes(String text) throws InvalidValue {
        Matcher matcher = SIZE.matcher(text);
        if (!matcher.matches()) {
            throw new InvalidValue("is not a size");
        }
        long number = Long.parseLong(matcher.group(1));
        int shift = 10 * UNITS.indexOf(matcher.group(2));
        if (number > Long.MAX_VALUE >> shift) {
            throw new InvalidValue("is out of range");
        }
        return number << shift;
    }
}
