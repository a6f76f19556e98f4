package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/** When the operator restores a backup by itself. */
public enum RestorePolicy implements Token {
    NEVER("Never"),
    IF_EMPTY("IfEmpty");

    private final String word;

    RestorePolicy(String word) {
        this.word = word;
    }

    @JsonValue
    @Override
    public String token() {
        return word;
    }

    /** Returns null for a word that this version does not know. */
    @JsonCreator
    public static RestorePolicy of(String token) {
        return Token.find(values(), token);
    }
}
