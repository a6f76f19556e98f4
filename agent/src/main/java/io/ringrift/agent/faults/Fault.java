package io.ringrift.agent.faults;

import io.ringrift.agent.config.Token;
import java.util.Optional;

/**
 * A partial failure of a member that still runs.
 *
 * @param member who has it, which need not be the agent that reports it
 * @param peer the other end of a link
 * @param message whole sentences that name the member and say what to check. It must not change while the fault lasts,
 *     because each new text is a new Event
 */
public record Fault(Kind kind, String member, Optional<String> peer, String message) {
    /** What is broken. The operator and the plugin need not know a kind to report it. */
    public enum Kind implements Token {
        /** The member reaches the peer only through another member. */
        BROKEN_LINK,
        /** The member's disk refuses writes, hangs, or is much slower than another voter's. */
        SLOW_DISK,
        /** The voter's answers are often late, unlike those of the other voters. */
        PACKET_LOSS,
        /** The voter cannot read some of its finished work. */
        DAMAGED_RESULTS,
        /** The member leads, but its pod does not run all of the leader's code. */
        LEADER_CODE_STOPPED
    }
}
