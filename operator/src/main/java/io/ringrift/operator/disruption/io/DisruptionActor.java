package io.ringrift.operator.disruption.io;

import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.api.WorkSpec;
import io.ringrift.operator.disruption.DisruptionPlan;
import io.ringrift.operator.injection.io.SidecarInjector;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.podupdate.RollProgress;
import io.ringrift.operator.podupdate.io.PodRoller;
import io.ringrift.operator.work.io.QueueWatcher;
import io.ringrift.operator.work.io.QueueWatcher.Purpose;
import io.ringrift.operator.workload.io.PodPatch;
import io.ringrift.operator.workload.io.PodPatcher;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Applies a {@link DisruptionPlan}, and decides nothing. Thread-safe, for one cluster by one thread at a time. */
public record DisruptionActor(
        QueueWatcher queues, PodRoller roller, AgentUpdater updater, SidecarInjector injector, PodPatcher patcher) {
    /** Each patch is a request of some milliseconds; the rest follow with the next reconciliation. */
    private static final int MAX_PATCHES = 50;

    /**
     * What came of the plan.
     *
     * @param obstacle a write that was refused or not answered
     * @param stuck what the owner of an adopted workload has to do about pods that do not follow its template
     */
    public record Result(
            RollProgress progress, Optional<Obstacle> obstacle, Optional<String> stuck, Optional<Duration> recheck) {}

    public Result apply(ResourceID cluster, WorkSpec work, DisruptionPlan plan, Consumer<Transition> news) {
        Optional<Obstacle> notInjected = plan.injection().flatMap(injector::apply);
        if (plan.watchQueue()) {
            queues.watch(cluster, plan.drains().cordons(), purpose(work, plan), work.needsNodes());
        } else {
            queues.stopWatching(cluster);
        }
        plan.drains().events().forEach(news);
        RollProgress progress = plan.progress();
        Optional<Duration> recheck = plan.recheck();
        if (!roller.vacate(cluster, plan.drains().vacate(), plan.settled())) {
            PodRoller.Outcome rolled = roller.roll(cluster, plan.roll(), plan.step(), progress, news);
            progress = plan.update()
                    .flatMap(update -> updater.apply(cluster, update, news))
                    .map(progress::doing)
                    .orElse(rolled.progress());
            recheck = Stream.concat(recheck.stream(), rolled.recheck().stream()).min(Duration::compareTo);
        }
        Optional<Obstacle> notPatched = patcher.patch(
                cluster.getNamespace().orElseThrow(),
                plan.annotations().stream()
                        .limit(MAX_PATCHES)
                        .<PodPatch>map(change -> new PodPatch.Annotate(change.pod(), change.annotations()))
                        .toList());
        return new Result(
                progress,
                notInjected.or(() -> notPatched),
                plan.stuck().flatMap(stuck -> injector.evictStuck(cluster, stuck, news)),
                recheck);
    }

    private static Purpose purpose(WorkSpec work, DisruptionPlan plan) {
        if (work.holdsDrains()) {
            return Purpose.HOLDING;
        }
        return plan.drains().watch() ? Purpose.DRAINING : work.protect() ? Purpose.PROTECTING : Purpose.REPORTING;
    }
}
