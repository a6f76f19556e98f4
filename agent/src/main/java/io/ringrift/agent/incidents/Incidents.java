package io.ringrift.agent.incidents;

import io.ringrift.agent.config.Token;
import java.time.Duration;
import java.util.List;

/**
 * What an agent has seen since it started.
 *
 * @param count how many incidents there were
 * @param latest the last few, oldest first
 */
public record Incidents(long count, List<Incident> latest) {
    public static final Incidents NONE = new Incidents(0, List.of());

    /**
     * @param member to whom it happened
     * @param shadow the protocol decided nothing, so it had no effect
     * @param at time since this process started
     */
    public record Incident(Kind kind, String member, boolean shadow, Duration at) {}

    /** What happened. */
    public enum Kind implements Token {
        /** SWIM declared a member dead, and the same process answered later. */
        DECLARED_DEAD,
        /** This agent lost leadership without a handover. */
        LEADERSHIP_LOST,
        /** SWIM or Raft stopped working for this agent. */
        FALLBACK,
        /** A partial failure began, such as a broken link. */
        FAULT
    }
}
