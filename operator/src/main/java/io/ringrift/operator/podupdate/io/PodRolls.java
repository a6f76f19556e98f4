package io.ringrift.operator.podupdate.io;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.podupdate.RollView;
import io.ringrift.operator.rollout.Decision;
import io.ringrift.operator.rollout.io.RolloutAnnotation;
import java.util.List;
import java.util.Optional;

/** How the roll of pods and the change of a stage get along: one at a time, and one of them is told of. Pure. */
public final class PodRolls {
    private PodRolls() {}

    /** Why no pod may be evicted now, as the end of a sentence. A pause also counts at rest, when no phase shows it. */
    public static Optional<String> held(Decision decision) {
        if (decision.isPaused()) {
            return Optional.of("paused by the annotation " + RolloutAnnotation.NAME);
        }
        return decision.phase().isJudged() ? Optional.of("waiting for the stage change to finish") : Optional.empty();
    }

    /** The decision, telling of the roll where the stage itself gives nothing to tell. */
    public static Decision described(Decision decision, RollView roll) {
        boolean quiet = !decision.phase().isUnderWay() && decision.phase() != Phase.DEGRADED;
        return quiet && roll.progress().underWay()
                ? decision.saying(roll.progress().sentence())
                : decision;
    }

    /**
     * The pods beside the template that they should be made from.
     *
     * @param workload the StatefulSet that was made for the cluster
     */
    public static RollView view(
            ClusterModel model,
            Optional<StatefulSet> workload,
            List<Pod> pods,
            ClusterObservation seen,
            Decision decision) {
        return RollView.of(
                        model,
                        workload.filter(any -> model.spec().workloadRef() == null),
                        pods.stream(),
                        seen,
                        decision.assignment().decidingStage(),
                        held(decision))
                .withPaused(decision.isPaused());
    }
}
