package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/** What must work in a pod for it to keep the leadership. */
public enum LeaderNeeds implements Token {
    AGENT("Agent"),
    RUNNING_WORKLOAD("RunningWorkload"),
    READY_WORKLOAD("ReadyWorkload");

    private final String word;

    LeaderNeeds(String word) {
        this.word = word;
    }

    @JsonValue
    @Override
    public String token() {
        return word;
    }

    /** Returns null for a word that this version does not know. */
    @JsonCreator
    public static LeaderNeeds of(String token) {
        return Token.find(values(), token);
    }
}
