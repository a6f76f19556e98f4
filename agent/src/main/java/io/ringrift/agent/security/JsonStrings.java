package io.ringrift.agent.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import java.util.BitSet;

/** Reads and replaces ASCII characters in the strings of valid JSON. A parser would not keep the rest as it was sent. */
final class JsonStrings {
    private static final int UNICODE_ESCAPE_BYTES = 6;

    private JsonStrings() {}

    /** One byte for each escape and for each other byte. What is not visible ASCII inside a string is not positive. */
    static byte[] characters(byte[] json) {
        byte[] characters = new byte[json.length];
        int count = 0;
        boolean inString = false;
        for (int at = 0; at < json.length; at += width(json, at)) {
            if (json[at] == '"') {
                inString = !inString;
            } else if (inString) {
                characters[count] = json[at] == '\\' ? unescaped(json, at) : json[at];
            }
            count++;
        }
        return Arrays.copyOf(characters, count);
    }

    /** @param positions in {@link #characters} */
    static byte[] replace(byte[] json, BitSet positions, byte replacement) {
        if (positions.isEmpty()) {
            return json;
        }
        byte[] replaced = new byte[json.length];
        int length = 0;
        for (int at = 0, position = 0; at < json.length; at += width(json, at), position++) {
            if (positions.get(position)) {
                replaced[length++] = replacement;
            } else {
                System.arraycopy(json, at, replaced, length, width(json, at));
                length += width(json, at);
            }
        }
        return Arrays.copyOf(replaced, length);
    }

    private static int width(byte[] json, int at) {
        if (json[at] != '\\') {
            return 1;
        }
        return json[at + 1] == 'u' ? UNICODE_ESCAPE_BYTES : 2;
    }

    private static byte unescaped(byte[] json, int at) {
        int code = switch (json[at + 1]) {
            case '"', '\\', '/' -> json[at + 1];
            case 'u' -> Integer.parseInt(new String(json, at + 2, 4, US_ASCII), 16);
            default -> 0;
        };
        return code <= Byte.MAX_VALUE ? (byte) code : 0;
    }
}
