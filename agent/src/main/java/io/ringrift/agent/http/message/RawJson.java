package io.ringrift.agent.http.message;

/**
 * A JSON value as it was sent, byte by byte: what is stored for users is given back as it came, large numbers included.
 *
 * @param utf8 valid JSON
 */
public record RawJson(byte[] utf8) {
    public boolean isObject() {
        return utf8[0] == '{';
    }

    public boolean isNull() {
        return utf8[0] == 'n';
    }
}
