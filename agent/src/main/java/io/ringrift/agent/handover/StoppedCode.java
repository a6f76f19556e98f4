package io.ringrift.agent.handover;

import io.ringrift.agent.handover.Handover.Cause;
import io.ringrift.agent.handover.ProgramWatch.State;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Tells when the leader has lacked a program for longer than a restart or a handover takes. */
final class StoppedCode {
    private static final Duration SETTLE = Duration.ofSeconds(15);

    /** A failing function runs between its pauses, and its client calls it stable after this time. */
    private static final Duration STABLE_AFTER = Duration.ofMinutes(1);

    private Optional<Duration> lacksSince = Optional.empty();
    private Duration overAt = Duration.ZERO;
    private Optional<Cause> reported = Optional.empty();

    /** @param reports those of all members that have programs, including this one */
    void observe(boolean leads, OwnPrograms own, List<ProgramReport> reports, Duration now) {
        if (leads && lacksProgram(own, reports)) {
            lacksSince = lacksSince.or(() -> Optional.of(now));
            overAt = now.plus(own.failing() ? STABLE_AFTER : SETTLE);
            Duration patience = own.hasLostOne() ? SETTLE : SETTLE.plus(OwnPrograms.PATIENCE_WITH_A_START);
            if (reported.isEmpty() && now.minus(lacksSince.get()).compareTo(patience) >= 0) {
                reported = Optional.of(Cause.of(own));
            }
        } else if (!leads || now.compareTo(overAt) >= 0) {
            lacksSince = Optional.empty();
            reported = Optional.empty();
        }
    }

    /** The cause stays the same for as long as it is reported. */
    Optional<Cause> cause() {
        return reported;
    }

    /** Only what all of them have is expected, because a program in one pod may have been started by hand. */
    private static boolean lacksProgram(OwnPrograms own, List<ProgramReport> reports) {
        boolean lacksPoller = own.poller() == State.NONE || own.poller() == State.SILENT;
        return !reports.isEmpty()
                && (reports.stream().allMatch(report -> report.expected() > own.alive())
                        || (lacksPoller && reports.stream().allMatch(ProgramReport::hasPoller)));
    }
}
