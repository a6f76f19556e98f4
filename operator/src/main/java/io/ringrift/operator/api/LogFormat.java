package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The format of the agents' log lines. */
public enum LogFormat implements Token {
    TEXT,
    JSON;

    @JsonValue
    @Override
    public String token() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns null for an unknown format. */
    @JsonCreator
    public static LogFormat of(String token) {
        return Token.find(values(), token);
    }
}
