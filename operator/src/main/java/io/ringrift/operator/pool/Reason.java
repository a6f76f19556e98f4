package io.ringrift.operator.pool;

/** Why something is so: in a word for tools, and in a sentence for people. */
public record Reason(String reason, String message) {}
