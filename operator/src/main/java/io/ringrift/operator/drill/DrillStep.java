package io.ringrift.operator.drill;

import io.ringrift.operator.api.DrillStatus;
import io.ringrift.operator.drill.DrillPlan.Probe;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** A drill after one decision, and the request that it needs next. */
record DrillStep(DrillStatus drill, Probe probe) {
    /** What is timed. docs/operate/drills.md explains each name. */
    enum Milestone {
        SWITCHED("Switched"),
        ONE_LEADER("OneLeader"),
        NEW_LEADER("NewLeader"),
        LABEL_MOVED("LabelMoved"),
        HEALTHY("Healthy"),
        RETURN_STARTED("ReturnStarted"),
        QUEUE_BACK("QueueBack"),
        STAGE_BACK("StageBack");

        private final String word;

        Milestone(String word) {
            this.word = word;
        }
    }

    static DrillStep of(DrillStatus drill) {
        return new DrillStep(drill, Probe.NONE);
    }

    boolean has(Milestone milestone) {
        return drill.times().stream().anyMatch(time -> time.until().equals(milestone.word));
    }

    /** Records the time, unless the milestone was reached before. */
    DrillStep reached(Milestone milestone, Instant at) {
        if (has(milestone)) {
            return this;
        }
        long millis = Math.max(0, Duration.between(origin(), at).toMillis());
        var time = new DrillStatus.Time(milestone.word, millis / 1_000.0);
        return with(drill.withTimes(
                Stream.concat(drill.times().stream(), Stream.of(time)).toList()));
    }

    /** Records when the replicated state could be read, or asks for another read. */
    DrillStep reading(Optional<Instant> read) {
        if (has(Milestone.QUEUE_BACK)) {
            return this;
        }
        return read.map(at -> reached(Milestone.QUEUE_BACK, at)).orElse(new DrillStep(drill, Probe.READ));
    }

    /** The moment of a crash is unknown if the agent's answer was lost. */
    Instant origin() {
        return Instant.parse(drill.triggered() == null ? drill.started() : drill.triggered());
    }

    DrillStep with(DrillStatus changed) {
        return new DrillStep(changed, probe);
    }

    DrillStep passed(String message, Instant now) {
        return of(ended(DrillStatus.PASSED, message, now).withLastPassed(now.toString()));
    }

    /** @param why a clause; an earlier failure of the drill takes its place */
    DrillStep failed(String why, Instant now) {
        String first = drill.failure() == null ? why : drill.failure();
        return of(ended(DrillStatus.FAILED, "It failed: " + first + ".", now).withFailure(first));
    }

    /** @param why a clause */
    DrillStep aborted(String why, Instant now) {
        return of(ended(DrillStatus.ABORTED, "The drill was aborted: " + why + ".", now));
    }

    private DrillStatus ended(String phase, String message, Instant now) {
        return drill.with()
                .phase(phase)
                .message(message)
                .finished(now.toString())
                .since(null)
                .build();
    }
}
