package io.ringrift.operator.disruption;

import io.ringrift.operator.api.DisruptionStatus;
import io.ringrift.operator.injection.Injection;
import io.ringrift.operator.injection.StuckPods;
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
 * @param step the roll's next step; it is void once a pod of {@code drains} has been evicted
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
        Optional<Duration> recheck) {}
