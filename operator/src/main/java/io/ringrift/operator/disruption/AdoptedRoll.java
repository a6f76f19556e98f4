package io.ringrift.operator.disruption;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.injection.ForeignWorkload;
import io.ringrift.operator.injection.Injection;
import io.ringrift.operator.injection.RemovalConsent;
import io.ringrift.operator.injection.RootAgent;
import io.ringrift.operator.injection.StuckPods;
import io.ringrift.operator.injection.UnknownStrategy;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.model.VolumeRestore;
import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.podupdate.PodHold;
import io.ringrift.operator.podupdate.PodHold.Kind;
import io.ringrift.operator.podupdate.PodHolds;
import io.ringrift.operator.podupdate.RollPod;
import io.ringrift.operator.podupdate.RollView;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Applies the holds to an adopted StatefulSet. Its controller deletes pods without asking, so the operator does not change
 * the template while a pod must stay. An update that has begun is never stopped, because it may carry the owner's
 * release too: {@link RollShadow} protects the state then.
 */
final class AdoptedRoll {
    private final DisruptionView view;
    private final DrainView work;
    private final RollView roll;
    private final PodHolds holds;
    private final StatefulSet workload;
    private final boolean applied;

    /** The pods that the operator's change replaces, by name. */
    private final Map<String, Pod> affected = new HashMap<>();

    AdoptedRoll(DisruptionView view, DrainView work, StatefulSet workload) {
        this.view = view;
        this.work = work;
        this.roll = work.roll();
        this.workload = workload;
        holds = new PodHolds(roll);
        applied = ForeignWorkload.isApplied(view.model(), workload);

        for (Pod pod : view.pods()) {
            RollPod member = roll.pods().get(pod.getMetadata().getName());
            if (member != null && !member.leaving() && (!applied || member.outdated())) {
                affected.put(member.name(), pod);
            }
        }
    }

    Optional<Injection> injection() {
        if (view.estimated() || view.pods().stream().anyMatch(VolumeRestore::isUnderWay)) {
            return Optional.empty();
        }
        String cluster = view.model().name();
        if (view.invited().isEmpty() && !RemovalConsent.isAwaited(cluster, view.status(), workload)) {
            return Injection.removal(cluster, workload);
        }
        Optional<StatefulSet> withoutRoot = withoutRoot();
        boolean due = view.invited().isPresent()
                && view.mountsExist()
                && (applied ? withoutRoot.isPresent() : mayChangeTemplate());
        return due ? Optional.of(Injection.update(view.model(), withoutRoot.orElse(workload))) : Optional.empty();
    }

    /** This waits for no majority: the owner's update replaces the pods anyway, or a missing one cannot return without it. */
    private Optional<StatefulSet> withoutRoot() {
        return RootAgent.in(view.model(), workload)
                .filter(root -> root.isBeingHardened(view.pods())
                        || (!roll.paused()
                                && root.isRefused(view.seen().missing().values())))
                .map(RootAgent::withoutUser);
    }

    private boolean mayChangeTemplate() {
        // After a replace from the owner's manifest, Kubernetes is already removing the agents.
        return held().findAny().isEmpty()
                || !ForeignWorkload.hasAgentOf(view.model().name(), workload)
                || isRepair();
    }

    /** An update that is stuck at a broken pod needs the correction. No held pod goes before that one is ready. */
    private boolean isRepair() {
        boolean parallel = "Parallel".equals(workload.getSpec().getPodManagementPolicy());
        int lowest = parallel
                ? held().mapToInt(pod -> roll.members().indexOf(pod.name()))
                        .max()
                        .orElse(0)
                : 0;
        return (isUnderWay() || withoutRoot().isPresent())
                && !roll.paused()
                && view.model().voters().size() > 1
                && roll.members().stream()
                        .skip(lowest)
                        .map(roll.pods()::get)
                        .anyMatch(pod -> pod == null || pod.readySince().isEmpty());
    }

    private Stream<RollPod> held() {
        return affected.keySet().stream()
                .map(roll.pods()::get)
                .filter(pod -> hold(pod).isPresent());
    }

    private String onDeleteCommand() {
        return "`kubectl patch statefulset -n " + view.model().namespace() + " "
                + workload.getMetadata().getName() + " -p '{\"spec\":{\"updateStrategy\":"
                + "{\"type\":\"OnDelete\",\"rollingUpdate\":null}}}' --field-manager=on-call`"
                + " (if its manifest sets updateStrategy, change that too)";
    }

    /** Without the finalizer the owner has never agreed. */
    Optional<StuckPods> stuck() {
        return Optional.of(workload)
                .filter(any -> !roll.paused() && view.cluster().hasFinalizer(ForeignWorkload.FINALIZER))
                .map(set -> StuckPods.of(
                        set,
                        view.pods().stream()
                                .filter(pod -> !roll.kept()
                                        .containsKey(pod.getMetadata().getName()))));
    }

    /** Empty if the pod needs no change. */
    Optional<PodHold> verdict(RollPod pod) {
        if (!affected.containsKey(pod.name())) {
            return Optional.empty();
        }
        String name = "StatefulSet " + workload.getMetadata().getName();
        if (!Injection.rolls(workload)) {
            String reason = UnknownStrategy.of(workload)
                    .orElse(name
                            + " has the update strategy OnDelete, so its owner must delete the pods, one at a time");
            return PodHolds.stateCopy(roll, pod).or(() -> Optional.of(Kind.OWNER.because(reason)));
        }
        int partition = Injection.partition(workload);
        String how = roll.members().indexOf(pod.name()) < partition
                ? " has the partition " + partition + ", which keeps " + pod.name() + " as it is"
                : " replaces the pods by its own update strategy";
        Optional<PodHold> waits = applied ? Optional.empty() : hold(pod);
        return waits.map(hold -> hold.equals(PodHolds.VOTERS_NOT_ASKED)
                        ? hold
                        : hold.kind()
                                .because("the update of " + name + " waits: " + hold.reason()
                                        + ". To replace the pods yourself, run "
                                        + onDeleteCommand()))
                .or(() -> Optional.of(Kind.OWNER.because(name + how)));
    }

    boolean waitsForJobs() {
        return affected.values().stream()
                .anyMatch(pod -> AgentImage.updatedAt(pod).isPresent());
    }

    private boolean isUnderWay() {
        String stored = AgentImage.annotation(workload.getSpec().getTemplate().getMetadata(), Labels.TEMPLATE);
        return view.pods().stream()
                .anyMatch(pod -> !stored.equals(AgentImage.annotation(pod.getMetadata(), Labels.TEMPLATE)));
    }

    /** The controller cannot replace a broken pod first, so the majority is awaited only if state is at stake. */
    private Optional<PodHold> hold(RollPod pod) {
        if (!Injection.rolls(workload) || pod.neverBegan() || roll.foreign().contains(pod.name())) {
            return Optional.empty();
        }
        boolean atStake = !roll.kept().isEmpty()
                || (roll.raft() && (roll.led() || view.status().holdsState()));
        return (atStake ? holds.ofReplacement(pod) : PodHolds.pause(roll)).or(() -> job(pod));
    }

    /** A pod whose agent was updated in place is in no hurry, so the job that survived the suspension may finish. */
    private Optional<PodHold> job(RollPod pod) {
        Optional<HeldWork> held = work.queue().heldBy(pod.name());
        return AgentImage.updatedAt(affected.get(pod.name()))
                .filter(updated -> roll.raft()
                        && work.mayBeBusy(pod)
                        && held.map(job -> job.since().isBefore(updated)).orElse(true))
                .map(any -> Kind.JOB.because(pod.name() + " may finish "
                        + held.map(HeldWork::describe).orElse("its work")));
    }
}
