package io.ringrift.operator.disruption;

import io.ringrift.operator.api.DisruptionStatus;
import io.ringrift.operator.injection.Injection;
import io.ringrift.operator.injection.StuckPods;
import io.ringrift.operator.podupdate.RollPod;
import io.ringrift.operator.podupdate.RollProgress;
import io.ringrift.operator.podupdate.RollStep;
import io.ringrift.operator.podupdate.RollView;
import io.ringrift.operator.work.WorkProtection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What to do to a cluster's pods now.
 *
 * @param watchQueue whether the queue has to be polled, which also keeps the cordons of {@code drains}
 * @param step the roll's next step
 * @param settled no member is missing, so a drained pod that two budgets select may be deleted
 * @param injection the change to an adopted workload
 * @param stuck the pods that block an adopted workload's rolling update
 * @param verdicts why each pod that should go is still there
 * @param recheck when to plan again if no event comes first
 */
public record DisruptionPlan(
        RollView roll,
        DrainPlan drains,
        boolean watchQueue,
        RollStep step,
        boolean settled,
        Optional<AgentUpdate> update,
        Optional<Injection> injection,
        Optional<StuckPods> stuck,
        List<WorkProtection.Change> annotations,
        RollProgress progress,
        List<DisruptionStatus> verdicts,
        Optional<Duration> recheck) {

    /** The actions that a plan consists of. */
    public interface Effects {
        /** Returns false if the change is refused. Otherwise it is stored, or the next plan repeats it. */
        boolean inject(Injection change);

        /** Starts or stops polling the queue, and keeps the cordons of these drains meanwhile. */
        void drain(DrainPlan drains, boolean watchQueue);

        /** Returns whether any of the pods has gone. */
        boolean vacate(List<RollPod> pods);

        void roll(RollStep step);

        void updateAgent(AgentUpdate update);

        void annotate(List<WorkProtection.Change> changes);

        void evictStuck(StuckPods pods);
    }

    /** Takes the actions in their order. A node drain comes first, and its eviction voids the steps that counted on that pod. */
    public void applyTo(Effects effects) {
        boolean changing = injection.map(effects::inject).orElse(false);
        effects.drain(drains, watchQueue);
        if (!effects.vacate(drains.vacate())) {
            effects.roll(step);
            update.ifPresent(effects::updateAgent);
        }
        effects.annotate(annotations);
        // A pod that is evicted now could return with the template that is being replaced.
        stuck.map(pods -> changing ? new StuckPods(List.of(), pods.crashing()) : pods)
                .ifPresent(effects::evictStuck);
    }
}
