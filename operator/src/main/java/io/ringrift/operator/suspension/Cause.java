package io.ringrift.operator.suspension;

import io.ringrift.operator.api.ConsensusMode;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.SuspensionStatus;
import io.ringrift.operator.rollout.Decision;
import java.util.Arrays;

/** Why the queue is suspended, and what brings it back. */
public enum Cause {
    STAGE("Stage", "spec.stage is below 3", "Set spec.stage to 3 or 4 to resume the queue."),
    MODE_OVERRIDE("ModeOverride", "spec.consensus.mode is bully", "Remove that field, and use stage 3 or 4."),
    DRILL("Drill", "a rollback drill is in progress", "The queue resumes when the drill ends."),
    ROLLBACK(
            "Rollback",
            "the roll-out has failed",
            "The queue resumes when a retry reaches stage 3; see the condition Degraded."),
    ROLLING_OUT("RollingOut", "the roll-out has not reached stage 3 yet", "See status.rollout.message for details."),
    RESUMING("Resuming", "Raft has no leader yet", "The queue resumes once a leader is elected.");

    private final String word;
    private final String clause;
    private final String wayBack;

    Cause(String word, String clause, String wayBack) {
        this.word = word;
        this.clause = clause;
        this.wayBack = wayBack;
    }

    static Cause of(RingRiftCluster cluster, Decision decision) {
        RingRiftClusterSpec spec = cluster.getSpec();
        if (hasQueue(spec, decision.assignment().decidingStage())) {
            return RESUMING;
        }
        if (spec.consensus().mode() == ConsensusMode.BULLY) {
            return MODE_OVERRIDE;
        }
        if (!hasQueue(spec, spec.stage())) {
            return STAGE;
        }
        if (decision.state().failure().isPresent()) {
            return ROLLBACK;
        }
        return cluster.knownStatus().knownDrills().running().isPresent() ? DRILL : ROLLING_OUT;
    }

    /** A word that a newer operator has written counts as the most common cause. */
    public static Cause of(SuspensionStatus suspension) {
        return Arrays.stream(values())
                .filter(cause -> cause.word.equals(suspension.cause()))
                .findFirst()
                .orElse(STAGE);
    }

    private static boolean hasQueue(RingRiftClusterSpec spec, int stage) {
        return spec.modesAt(stage).raftDecides();
    }

    /** As the status and the condition's reason have it. */
    public String word() {
        return word;
    }

    /** The cause and the way back, to follow a statement that the queue is suspended. */
    String explanation() {
        return "because " + clause + ". " + wayBack;
    }
}
