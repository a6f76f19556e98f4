package io.ringrift.operator.rollout;

import io.ringrift.operator.api.Modes;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the user asks of the roll-out, and what it has to know of the cluster.
 *
 * @param generation the resource's {@code metadata.generation}
 * @param wish changes whenever the resource does, but for the number of members: a failed roll-out is then forgotten
 * @param targetStage {@code spec.stage}, 0 to 4
 * @param content changes whenever the agents' configuration changes for another reason than the stage and the voters
 * @param ladder the modes of every stage, by stage, the user's own modes applied
 * @param voters node ids that shall vote in Raft
 * @param raftHasRun whether the disks of those who voted hold a log that matters
 * @param neverRan the cluster has not worked at any stage yet, so there is nothing for a soak to protect
 * @param foreignWorkload the pods belong to somebody else, who gives them their agents one at a time
 * @param nodes every member in the order in which it is switched
 * @param absent members that cannot be reached, each with the reason as a clause; they find their configuration when they are back
 * @param epoch the highest leader's epoch ever seen; 0 for none
 * @param soak how long the present stage must have been healthy before going up
 * @param verify how long every gate must hold before the next step
 * @param steps how far each step goes, for example {@code 1, 50%, 100%}
 * @param progressDeadline how long a step may take before it counts as failed
 * @param automaticRollback whether a failed step goes back by itself; otherwise it is held
 * @param directive what the annotation {@code ringrift.io/rollout} asks
 * @param consent what somebody outside says to the next step; empty: nobody has to agree
 * @param returnWithin for how long a stage that was left can be reached again without soaks
 * @param drill a drill has set the target stage, not the spec
 * @param shortOfCpu an agent reports that its CPU limit holds it back
 * @param copies the members whose disks hold the suspended state; empty without a suspension
 * @param tooOld see {@link AgentVersions#tooOld}
 */
@RecordBuilder
public record RolloutRequest(
        long generation,
        String wish,
        int targetStage,
        String content,
        List<Modes> ladder,
        List<String> voters,
        boolean raftHasRun,
        boolean neverRan,
        boolean foreignWorkload,
        List<String> nodes,
        Map<String, String> absent,
        long epoch,
        Duration soak,
        Duration verify,
        List<Step> steps,
        Duration progressDeadline,
        boolean automaticRollback,
        Directive directive,
        Optional<HookVerdict> consent,
        Duration returnWithin,
        boolean drill,
        boolean shortOfCpu,
        List<String> copies,
        Optional<String> tooOld) {
    /** An agent that gets no UDP reports it after 5 s. */
    private static final Duration BRIEF_VERIFY = Duration.ofSeconds(10);

    public RolloutRequest {
        absent = Map.copyOf(absent);
    }

    /** Caps the verification of a stage that a new cluster starts at, or that the cluster has run before. */
    public static Duration brief(Duration verify) {
        return verify.compareTo(BRIEF_VERIFY) < 0 ? verify : BRIEF_VERIFY;
    }

    Duration briefVerify() {
        return brief(verify);
    }

    /** Why the cluster goes down to that stage, as a clause. */
    String whyDown(int stage) {
        return drill ? "a drill tests the rollback" : editedTo(stage);
    }

    static String editedTo(int stage) {
        return "spec.stage is " + stage;
    }

    /** The annotation {@code ringrift.io/rollout}. */
    public enum Directive {
        NONE,
        /** Hold as long as the annotation is there. */
        PAUSE,
        /** Skip the rest of this soak. */
        PROMOTE,
        /** Back to the last good stage. */
        ABORT
    }
}
