package io.ringrift.agent.state.timeline;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A position in the feed of ended work items. Both numbers come from one replicated counter.
 *
 * @param position the reader has seen all items up to this {@link Timeline#endNumber}
 * @param issued the counter when the cursor was made; what was forgotten before that was reported already
 */
public record EndCursor(long position, long issued) {
    /** Asks for the oldest item that is kept. Nothing counts as missed before it. */
    public static final EndCursor START = new EndCursor(0, Long.MAX_VALUE);

    /** Asks only for the present position. */
    public static final EndCursor NOW = new EndCursor(Long.MAX_VALUE, Long.MAX_VALUE);

    private static final Pattern TEXT = Pattern.compile("([0-9]{1,18})-([0-9]{1,18})");

    /** Reads "now" or the result of {@link #text}. */
    public static Optional<EndCursor> parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (parts.matches()) {
            return Optional.of(new EndCursor(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2))));
        }
        return text.equals("now") ? Optional.of(NOW) : Optional.empty();
    }

    public String text() {
        return position + "-" + issued;
    }

    public void write(Encoder out) throws IOException {
        out.number(position).number(issued);
    }

    public static EndCursor read(Decoder in) throws IOException {
        return new EndCursor(in.number(), in.number());
    }
}
