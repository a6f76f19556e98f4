package io.ringrift.agent.state.model;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A position in the history of keys. Time and epoch come from the log and are in every snapshot, so all voters agree on
 * positions without storing a counter.
 *
 * @param millis the state's time
 * @param count the number of changes so far with this time and epoch
 */
public record KeyCursor(long millis, long epoch, long count) {
    public static final KeyCursor START = new KeyCursor(0, 0, 0);

    private static final Pattern TEXT = Pattern.compile("([0-9]{1,18})-([0-9]{1,18})-([0-9]{1,18})");

    /** Reads what {@link #text} wrote; empty for anything else. */
    public static Optional<KeyCursor> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? Optional.of(new KeyCursor(
                        Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3))))
                : Optional.empty();
    }

    public String text() {
        return millis + "-" + epoch + "-" + count;
    }

    public boolean isBefore(KeyCursor other) {
        if (millis != other.millis) {
            return millis < other.millis;
        }
        return epoch != other.epoch ? epoch < other.epoch : count < other.count;
    }

    public void write(Encoder out) throws IOException {
        out.number(millis).number(epoch).number(count);
    }

    public static KeyCursor read(Decoder in) throws IOException {
        return new KeyCursor(in.number(), in.number(), in.number());
    }
}
