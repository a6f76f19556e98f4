package io.ringrift.agent.state.timeline;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Shortens an error, which is any JSON document, to a text for histories and brief lists. */
public final class ErrorText {
    /** In bytes of UTF-8. */
    public static final int MAX_BYTES = 256;

    /** An escape takes up to six bytes of the document for one byte of text. */
    private static final int MAX_READ = 6 * MAX_BYTES + 8;

    private ErrorText() {}

    /** Returns the start of a JSON string's content, the start of any other document, or "" for {@code null}. */
    public static String of(byte[] json) {
        String start = new String(json, 0, Math.min(json.length, MAX_READ), StandardCharsets.UTF_8);
        if (start.equals("null")) {
            return "";
        }
        return cut(start.startsWith("\"") ? unquote(start) : start);
    }

    /** Cuts between characters. A lone surrogate becomes "?", as it would in a snapshot. */
    public static String cut(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int end = Math.min(bytes.length, MAX_BYTES);
        while (end < bytes.length && (bytes[end] & 0xC0) == 0x80) {
            end--;
        }
        return new String(bytes, 0, end, StandardCharsets.UTF_8);
    }

    /** The input may be cut anywhere. */
    private static String unquote(String json) {
        StringBuilder text = new StringBuilder();
        int at = 1;
        while (at < json.length() && json.charAt(at) != '"') {
            char next = json.charAt(at++);
            if (next != '\\' || at == json.length()) {
                text.append(next);
            } else if (isUnicodeEscape(json, at)) {
                text.append((char) HexFormat.fromHexDigits(json, at + 1, at + 5));
                at += 5;
            } else {
                char letter = json.charAt(at++);
                int control = "bfnrt".indexOf(letter);
                text.append(control < 0 ? letter : "\b\f\n\r\t".charAt(control));
            }
        }
        return text.toString();
    }

    private static boolean isUnicodeEscape(String json, int at) {
        return json.charAt(at) == 'u'
                && at + 5 <= json.length()
                && json.substring(at + 1, at + 5).chars().allMatch(HexFormat::isHexDigit);
    }
}
