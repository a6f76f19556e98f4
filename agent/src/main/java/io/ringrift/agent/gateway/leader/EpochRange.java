package io.ringrift.agent.gateway.leader;

/** The epochs, both inclusive, through which one run of one agent has led without a break. That stays true for ever. */
public record EpochRange(long first, long last) {}
