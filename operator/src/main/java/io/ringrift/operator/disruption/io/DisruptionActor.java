package io.ringrift.operator.disruption.io;

import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.api.WorkSpec;
import io.ringrift.operator.disruption.AgentUpdate;
import io.ringrift.operator.disruption.DisruptionPlan;
import io.ringrift.operator.disruption.DrainPlan;
import io.ringrift.operator.injection.Injection;
import io.ringrift.operator.injection.StuckPods;
import io.ringrift.operator.injection.io.SidecarInjector;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.podupdate.RollPod;
import io.ringrift.operator.podupdate.RollProgress;
import io.ringrift.operator.podupdate.RollStep;
import io.ringrift.operator.podupdate.io.PodRoller;
import io.ringrift.operator.work.WorkProtection;
import io.ringrift.operator.work.io.QueueWatcher;
import io.ringrift.operator.work.io.QueueWatcher.Purpose;
import io.ringrift.operator.workload.io.PodPatch;
import io.ringrift.operator.workload.io.PodPatcher;
import java.time.Duration;
import java.util.List;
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
        var run = new Run(cluster, work, plan, news);
        plan.applyTo(run);
        return new Result(run.progress, run.obstacle, run.stuck, run.recheck);
    }

    /** Makes the requests of one plan, and collects their outcomes. */
    private final class Run implements DisruptionPlan.Effects {
        private final ResourceID cluster;
        private final WorkSpec work;
        private final DisruptionPlan plan;
        private final Consumer<Transition> news;
        private RollProgress progress;
        private Optional<Duration> recheck;
        private Optional<Obstacle> obstacle = Optional.empty();
        private Optional<String> stuck = Optional.empty();

        Run(ResourceID cluster, WorkSpec work, DisruptionPlan plan, Consumer<Transition> news) {
            this.cluster = cluster;
            this.work = work;
            this.plan = plan;
            this.news = news;
            progress = plan.progress();
            recheck = plan.recheck();
        }

        @Override
        public boolean inject(Injection change) {
            obstacle = injector.apply(change);
            if (obstacle.filter(Obstacle::isRefused).isPresent()) {
                progress = progress.doing("the new template was refused; see the condition TemplateAccepted");
                return false;
            }
            return true;
        }

        @Override
        public void drain(DrainPlan drains, boolean watchQueue) {
            if (watchQueue) {
                queues.watch(cluster, drains.cordons(), purpose(work, plan), work.needsNodes());
            } else {
                queues.stopWatching(cluster);
            }
            drains.events().forEach(news);
        }

        @Override
        public boolean vacate(List<RollPod> pods) {
            return roller.vacate(cluster, pods, plan.settled());
        }

        @Override
        public void roll(RollStep step) {
            PodRoller.Outcome rolled = roller.roll(cluster, plan.roll(), step, progress, news);
            progress = rolled.progress();
            recheck = Stream.concat(recheck.stream(), rolled.recheck().stream()).min(Duration::compareTo);
        }

        @Override
        public void updateAgent(AgentUpdate update) {
            progress = updater.apply(cluster, update, news).map(progress::doing).orElse(progress);
        }

        @Override
        public void annotate(List<WorkProtection.Change> changes) {
            Optional<Obstacle> notPatched = patcher.patch(
                    cluster.getNamespace().orElseThrow(),
                    changes.stream()
                            .limit(MAX_PATCHES)
                            .<PodPatch>map(change -> new PodPatch.Annotate(change.pod(), change.annotations()))
                            .toList());
            obstacle = obstacle.or(() -> notPatched);
        }

        @Override
        public void evictStuck(StuckPods pods) {
            stuck = injector.evictStuck(cluster, pods, news);
        }
    }

    private static Purpose purpose(WorkSpec work, DisruptionPlan plan) {
        if (work.holdsDrains()) {
            return Purpose.HOLDING;
        }
        return plan.drains().watch() ? Purpose.DRAINING : work.protect() ? Purpose.PROTECTING : Purpose.REPORTING;
    }
}
