package io.ringrift.operator.observation;

/**
 * A partial failure that an agent reports, such as a broken link.
 *
 * @param member who has it; this may be a pool member
 * @param message whole sentences
 */
public record Fault(String member, String message) {}
