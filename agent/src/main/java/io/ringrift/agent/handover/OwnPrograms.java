package io.ringrift.agent.handover;

import io.ringrift.agent.handover.ProgramWatch.State;
import java.time.Duration;

/**
 * The programs of this pod at one moment.
 *
 * @param alive how many with tasks are alive, or may still return
 * @param ended how many have ended in any way
 * @param failing whether one of those has ended by failing
 * @param uptime of this agent
 */
record OwnPrograms(int alive, int ended, boolean failing, State poller, Duration uptime) {
    /** Programs that start together do not begin to ask at the same moment. */
    static final Duration PATIENCE_WITH_A_START = Duration.ofSeconds(30);

    boolean hasLostOne() {
        return ended > 0 || poller == State.SILENT;
    }

    boolean runsNothing() {
        return alive == 0 && (poller == State.NONE || poller == State.SILENT);
    }

    /** Whether that member would run more of the leader's code. Tasks count first, because they are certain. */
    boolean hasFewerThan(ProgramReport other) {
        boolean hadTimeToStart = uptime.compareTo(PATIENCE_WITH_A_START) >= 0
                && other.unchangedFor().compareTo(PATIENCE_WITH_A_START) >= 0;
        if (other.ready() != alive) {
            return other.ready() > alive && (ended > 0 || hadTimeToStart);
        }
        return switch (poller) {
            case SILENT -> other.poller() == State.ASKING || other.poller() == State.SLOW;
            // A slow program in another pod does not show that this pod's should have asked by now.
            case NONE -> other.poller() == State.ASKING && hadTimeToStart;
            case ASKING, SLOW, UNCLEAR -> false;
        };
    }
}
