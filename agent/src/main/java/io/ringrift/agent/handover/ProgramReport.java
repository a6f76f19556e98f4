package io.ringrift.agent.handover;

import java.time.Duration;

/**
 * What a member tells the leader about its pod's programs.
 *
 * @param ready how many programs with tasks could take over
 * @param expected how many it has, including those that have died or failed
 * @param poller the state of a program that polls without a task
 * @param unchangedFor for how long {@code ready} and {@code poller} have been as they are
 */
public record ProgramReport(int ready, int expected, ProgramWatch.State poller, Duration unchangedFor) {
    public static final ProgramReport NONE = new ProgramReport(0, 0, ProgramWatch.State.NONE, Duration.ZERO);

    /** A script that has polled once is no program. */
    public boolean hasPoller() {
        return poller != ProgramWatch.State.NONE && poller != ProgramWatch.State.UNCLEAR;
    }

    public boolean isEmpty() {
        return expected == 0 && !hasPoller();
    }
}
