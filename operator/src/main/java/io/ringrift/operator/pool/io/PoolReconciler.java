package io.ringrift.operator.pool.io;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.api.Durations;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.api.WorkSpec;
import io.ringrift.operator.kube.Refusals;
import io.ringrift.operator.model.Platform;
import io.ringrift.operator.observation.QueueLoad;
import io.ringrift.operator.pool.Admission;
import io.ringrift.operator.pool.PoolGoal;
import io.ringrift.operator.pool.PoolObjects;
import io.ringrift.operator.pool.PoolPod;
import io.ringrift.operator.pool.PoolReport;
import io.ringrift.operator.pool.Reason;
import io.ringrift.operator.pool.ScalePlan;
import io.ringrift.operator.pool.Scaler;
import io.ringrift.operator.pool.ScalerMemory;
import io.ringrift.operator.pool.Sizing;
import io.ringrift.operator.rollout.io.RolloutAnnotation;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/** The passes over one pool: observe, let {@link Scaler} decide, act, report. Used by the pool's thread alone. */
final class PoolReconciler {
    private static final System.Logger LOG = System.getLogger(PoolReconciler.class.getName());

    /** A submitted work item must have its pod within two seconds. */
    private static final Duration POLL = Duration.ofMillis(500);

    private static final Duration SLOW_POLL = Duration.ofSeconds(1);
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(3);

    /** For pods that have no queue to finish their work with. */
    private static final Optional<Duration> AT_ONCE = Optional.of(Duration.ZERO);

    /** A cluster's resource may be deleted and applied again while its agents, and the pool's jobs, keep running. */
    private static final Duration WAIT_FOR_CLUSTER = Duration.ofMinutes(10);

    private final PoolObserver observer;
    private final PoolActor actor;
    private final PoolRecorder recorder;
    private final Supplier<Platform> platform;
    private final InstantSource clock;
    private ScalerMemory memory;
    private String lastFailure = "";
    private Instant clusterSeen;

    PoolReconciler(
            PoolObserver observer,
            PoolActor actor,
            PoolRecorder recorder,
            Supplier<Platform> platform,
            InstantSource clock) {
        this.observer = observer;
        this.actor = actor;
        this.recorder = recorder;
        this.platform = platform;
        this.clock = clock;
        this.clusterSeen = clock.instant();
        this.memory = ScalerMemory.of(recorder.status());
    }

    /** Makes one pass, and returns the pause before the next. It throws nothing. */
    Duration reconcile(RingRiftPool pool) {
        try {
            Duration pause = pass(pool);
            lastFailure = "";
            return pause;
        } catch (KubernetesClientException e) {
            warn(pool, Refusals.words(e), null);
        } catch (RuntimeException e) {
            warn(pool, e.toString(), e);
        }
        return AFTER_FAILURE;
    }

    private Duration pass(RingRiftPool pool) {
        List<PoolPod> pods = observer.pods(pool);
        Optional<RingRiftCluster> cluster = observer.cluster(pool, !pods.isEmpty());
        Admission admission = observer.admission(pool, cluster);
        if (pool.isMarkedForDeletion()) {
            return drain(pool, cluster.filter(any -> !(admission instanceof Admission.Revoked)), pods);
        }
        switch (heldIfClusterMayReturn(admission, cluster.isPresent())) {
            case Admission.Granted granted -> {
                if (recorder.hold(pool) && scale(pool, granted, pods).isHalfDone()) {
                    return Duration.ZERO;
                }
                return pool.getSpec().scaling() == null ? SLOW_POLL : POLL;
            }
            case Admission.Held(Reason problem) -> {
                memory = ScalerMemory.of(recorder.status());
                cluster.ifPresent(known -> followConfiguration(known, pods));
                recorder.record(
                        pool, PoolReport.held(pool, recorder.status(), pods, problem, clock.instant()), List.of());
            }
            case Admission.Revoked(Reason problem) -> {
                PoolGoal goal = PoolGoal.closing(AT_ONCE, clock.instant());
                PoolReport report = act(pool, goal, pods, new QueueLoad.Off(), plan -> 0, Optional.of(problem));
                recorder.record(pool, report.status(recorder.status()).withAgentImage(null), report.news());
            }
            case Admission.Undecided _ -> {}
        }
        return SLOW_POLL;
    }

    private Admission heldIfClusterMayReturn(Admission admission, boolean clusterExists) {
        if (clusterExists) {
            clusterSeen = clock.instant();
            return admission;
        }
        boolean mayReturn = clock.instant().isBefore(clusterSeen.plus(WAIT_FOR_CLUSTER));
        return mayReturn && admission instanceof Admission.Revoked(Reason problem)
                ? new Admission.Held(problem)
                : admission;
    }

    private PoolReport scale(RingRiftPool pool, Admission.Granted granted, List<PoolPod> pods) {
        RingRiftCluster cluster = granted.cluster();
        var objects = new PoolObjects(pool, cluster, granted.agentImage(), platform.get());
        WorkSpec work = work(pool, cluster);
        var goal = PoolGoal.of(Sizing.of(pool.getSpec()), objects.digest(), work.patience())
                .withPaused(RolloutAnnotation.pauses(cluster));
        actor.applyPolicies(objects.networkPolicies());
        long generation = followConfiguration(cluster, pods);
        QueueLoad queue = observer.queue(cluster, goal.sizing().workTypes(), !pods.isEmpty());
        PoolReport report = act(
                pool, goal, pods, queue, plan -> actor.create(objects, plan.create(), generation), Optional.empty());
        actor.protect(pods, work.protect(), queue);
        actor.applyPodMonitor(objects);
        actor.relabel(pods, objects);
        recorder.record(pool, report.status(recorder.status()).withAgentImage(granted.agentImage()), report.news());
        return report;
    }

    /** The cluster is empty if there is none whose queue could be waited for. */
    private Duration drain(RingRiftPool pool, Optional<RingRiftCluster> cluster, List<PoolPod> pods) {
        if (!recorder.isHeld(pool)) {
            return POLL;
        }
        if (pods.stream().noneMatch(pod -> pod.takesPlace(clock.instant()))) {
            actor.deletePolicies();
            recorder.letGo(pool);
            return POLL;
        }
        Optional<Duration> finishWithin = cluster.isEmpty()
                ? AT_ONCE
                : cluster.filter(known -> known.getSpec() != null)
                        .map(known -> work(pool, known).finishWithin())
                        .map(Durations::parse);
        PoolGoal goal =
                PoolGoal.closing(finishWithin, Instant.parse(pool.getMetadata().getDeletionTimestamp()));
        cluster.ifPresent(known -> followConfiguration(known, pods));
        QueueLoad queue =
                cluster.map(known -> observer.queue(known, List.of(), true)).orElseGet(QueueLoad.Off::new);
        PoolReport report = act(pool, goal, pods, queue, plan -> 0, Optional.empty());
        recorder.record(pool, report.status(recorder.status()), report.news());
        return report.isHalfDone() ? Duration.ZERO : POLL;
    }

    private PoolReport act(
            RingRiftPool pool,
            PoolGoal goal,
            List<PoolPod> pods,
            QueueLoad queue,
            ToIntFunction<ScalePlan> create,
            Optional<Reason> problem) {
        Instant now = clock.instant();
        ScalePlan plan = Scaler.plan(goal, pods, queue, memory, now);
        memory = plan.memory();
        int created = create.applyAsInt(plan);
        var cluster =
                new ResourceID(pool.clusterName().orElse(""), pool.getMetadata().getNamespace());
        if (queue instanceof QueueLoad.Read read) {
            actor.cordon(cluster, plan, pods, read);
        }
        List<ScalePlan.Removal> removed = actor.remove(cluster, plan.remove());
        return new PoolReport(pool, goal, pods, queue, plan, problem.or(actor::refusal), created, removed, now);
    }

    /** Has the pods read their configuration if it is new, and returns its generation. */
    private long followConfiguration(RingRiftCluster cluster, List<PoolPod> pods) {
        long generation = observer.configuration(cluster);
        actor.touch(pods, generation);
        return generation;
    }

    private static WorkSpec work(RingRiftPool pool, RingRiftCluster cluster) {
        return Objects.requireNonNullElse(
                pool.getSpec().work(), cluster.getSpec().knownWork());
    }

    private void warn(RingRiftPool pool, String failure, RuntimeException defect) {
        if (!failure.equals(lastFailure) && !Thread.currentThread().isInterrupted()) {
            String name =
                    pool.getMetadata().getNamespace() + "/" + pool.getMetadata().getName();
            LOG.log(Level.WARNING, "The pool " + name + " cannot be reconciled now: " + failure, defect);
        }
        lastFailure = failure;
    }
}
