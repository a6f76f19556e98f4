package io.ringrift.operator.disruption;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.injection.ForeignWorkload;
import io.ringrift.operator.injection.Injection;
import io.ringrift.operator.injection.StuckPods;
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

/**
 * Applies the holds to an adopted StatefulSet. Its controller deletes pods without asking, so the operator does not change
 * the template while a pod must stay. If its change is already rolling out, it raises the partition above that pod.
 */
final class AdoptedRoll {
    private final DisruptionView view;
    private final DrainView work;
    private final RollView roll;
    private final PodHolds holds;
    private final StatefulSet workload;
    private final boolean applied;
    private final boolean stopped;
    /** The pods that the operator's change replaces, by name. */
    private final Map<String, Pod> affected = new HashMap<>();

    AdoptedRoll(DisruptionView view, DrainView work, StatefulSet workload) {
        this.view = view;
        this.work = work;
        this.roll = work.roll();
        this.workload = workload;
        holds = new PodHolds(roll);
        applied = ForeignWorkload.isApplied(view.model(), workload);
        stopped = Injection.ownersPartition(workload).isPresent();
        for (Pod pod : view.pods()) {
            RollPod member = roll.pods().get(pod.getMetadata().getName());
            if (member != null
                    && !member.leaving()
                    && (!applied || member.outdated() || (stopped && !StuckPods.isUpdated(pod, workload)))) {
                affected.put(member.name(), pod);
            }
        }
    }

    Optional<Injection> injection() {
        if (view.estimated() || view.pods().stream().anyMatch(VolumeRestore::isUnderWay)) {
            return Optional.empty();
        }
        if (view.invited().isEmpty()) {
            return Injection.removal(view.model().name(), workload);
        }
        Optional<Integer> partition = affected.entrySet().stream()
                .filter(pod -> hold(roll.pods().get(pod.getKey())).isPresent())
                .map(pod -> StuckPods.ordinal(pod.getValue()) + 1)
                .max(Integer::compare);
        if (partition.isPresent() && !isUnderWay()) {
            return Optional.empty();
        }
        Optional<StatefulSet> template = Optional.of(workload)
                .filter(any -> !applied && view.mountsExist())
                .map(set -> ForeignWorkload.withAgent(view.model(), set));
        return Optional.of(new Injection(workload, template, partition));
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
            return PodHolds.stateCopy(roll, pod)
                    .or(() -> Optional.of(Kind.OWNER.because(name
                            + " has the update strategy OnDelete, so its owner must delete the pods, one at a time")));
        }
        return hold(pod)
                .map(hold -> hold.equals(PodHolds.VOTERS_NOT_ASKED)
                        ? hold
                        : hold.kind()
                                .because("the update of " + name + " waits"
                                        + (stopped ? " behind a raised partition: " : ": ") + hold.reason()
                                        + ". To replace the pods yourself, set its update strategy to OnDelete"))
                .or(() -> Optional.of(Kind.OWNER.because(name + " replaces the pods by its own update strategy")));
    }

    boolean waitsForJobs() {
        return affected.values().stream()
                .anyMatch(pod -> AgentImage.updatedAt(pod).isPresent());
    }

    private boolean isUnderWay() {
        String stored = AgentImage.annotation(workload.getSpec().getTemplate().getMetadata(), Labels.TEMPLATE);
        return stopped
                || view.pods().stream()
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
