package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/** The types of Service that can lead to a cluster's members. */
public enum ServiceType implements Token {
    CLUSTER_IP("ClusterIP"),
    NODE_PORT("NodePort"),
    LOAD_BALANCER("LoadBalancer");

    private final String word;

    ServiceType(String word) {
        this.word = word;
    }

    @JsonValue
    @Override
    public String token() {
        return word;
    }

    /** Returns null for a word that this version does not know. */
    @JsonCreator
    public static ServiceType of(String token) {
        return Token.find(values(), token);
    }
}
