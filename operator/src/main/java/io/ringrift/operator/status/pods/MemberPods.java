package io.ringrift.operator.status.pods;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.api.DisruptionStatus;
import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.api.ReplicatedStateStatus;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.SuspensionStatus;
import io.ringrift.operator.disruption.AgentImage;
import io.ringrift.operator.disruption.DisruptionPlan;
import io.ringrift.operator.injection.Injection;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.PodAgent;
import io.ringrift.operator.model.TemplateDigest;
import io.ringrift.operator.podupdate.PodHold.Kind;
import io.ringrift.operator.podupdate.PodHolds;
import io.ringrift.operator.podupdate.RollStep;
import io.ringrift.operator.status.Health;
import io.ringrift.operator.status.Health.Pods;
import io.ringrift.operator.status.RolledOutCondition;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Sums up a cluster's pods for its {@link Health}. Pure.
 *
 * @param adopted the StatefulSet of {@code workloadRef}
 * @param stopBlocked the voters stay although no replicas are wanted
 */
public record MemberPods(
        ClusterModel model,
        List<Pod> pods,
        DisruptionPlan plan,
        Optional<StatefulSet> adopted,
        Optional<SuspensionStatus> suspension,
        boolean stopBlocked) {
    public Pods at(Instant now) {
        if (model.stopped()) {
            return Pods.ENOUGH;
        }
        if (stopBlocked && !model.spec().persistsState() && ReplicatedStateStatus.isHeld(model.state())) {
            return Pods.BLOCKED;
        }
        if (areBroken(now)) {
            return Pods.BROKEN;
        }
        // A pod has one verdict, so a node drain can hide that it is outdated too.
        List<DisruptionStatus> left = plan.verdicts().stream()
                .filter(verdict -> plan.progress().underWay() || DrainingPod.SCALE_IN.equals(verdict.cause()))
                .toList();
        if (left.isEmpty()) {
            boolean current = !plan.progress().underWay()
                    && RolledOutCondition.pods(model, pods).isEmpty();
            return current ? Pods.CURRENT : Pods.CHANGING;
        }
        if (plan.injection().isPresent()) {
            return Pods.CHANGING;
        }
        if (left.stream().allMatch(this::isHeld) || blocksTheRest(left)) {
            if (left.stream().anyMatch(this::waitsForPerson)) {
                // A new or silent voter may yet report that its state is empty.
                return ReplicatedStateStatus.isHeld(model.state()) ? Pods.BLOCKED : Pods.CHANGING;
            }
            return left.stream().anyMatch(verdict -> waitsFor(verdict, Kind.JOB)) ? Pods.BUSY : Pods.HELD;
        }
        return Pods.CHANGING;
    }

    /**
     * The pods of an earlier template must not fail the release that replaces them. An adopted pod's own containers do not
     * count for the same reason: their correction does not change this resource.
     */
    private boolean areBroken(Instant now) {
        String digest = TemplateDigest.of(model);
        List<Pod> current = pods.stream()
                .filter(pod -> !pod.isMarkedForDeletion() && RolledOutCondition.isMadeFrom(digest, pod))
                .toList();
        boolean oneWorks = current.stream()
                .flatMap(pod -> Stream.ofNullable(
                        plan.roll().pods().get(pod.getMetadata().getName())))
                .anyMatch(pod -> pod.readySince().isPresent());
        return !oneWorks
                && current.stream()
                        .flatMap(pod ->
                                BrokenPod.from(pod, name -> adopted.isEmpty() || PodAgent.CONTAINER.equals(name))
                                        .stream())
                        .anyMatch(now::isAfter);
    }

    private boolean waitsForPerson(DisruptionStatus verdict) {
        return (PodHolds.isOnlyVoterWithState(plan.roll(), verdict.pod()) || keepsSuspendedState(verdict))
                && plan.roll().outdatedMembers().contains(verdict.pod())
                && !plan.roll().paused()
                && !isKeptByOwner(verdict);
    }

    /** A drill, a roll-out and the shadow release a copy by themselves, and a new agent needs no new pod. */
    private boolean keepsSuspendedState(DisruptionStatus verdict) {
        if (suspension.isEmpty()
                || !plan.roll().kept().containsKey(verdict.pod())
                || !waitsFor(verdict, Kind.STATE_COPY)
                || !ReplicatedStateStatus.isHeld(model.state())) {
            return false;
        }
        RingRiftClusterSpec spec = model.spec();
        boolean endsByItself = spec.modesAt(spec.stage()).raftDecides()
                || (spec.consensus().shadow()
                        && (suspension.get().voters() > 1 || model.voters().size() > 1));
        return !endsByItself
                && pods.stream()
                        .filter(pod -> pod.getMetadata().getName().equals(verdict.pod()))
                        .noneMatch(pod -> AgentImage.isOnlyChange(model, pod));
    }

    private boolean isHeld(DisruptionStatus verdict) {
        return waitsFor(verdict, Kind.STATE_COPY, Kind.JOB, Kind.PAUSE) || isKeptByOwner(verdict);
    }

    private boolean isKeptByOwner(DisruptionStatus verdict) {
        int ordinal = plan.roll().members().indexOf(verdict.pod());
        return adopted.filter(set -> !Injection.rolls(set) || (ordinal >= 0 && ordinal < Injection.partition(set)))
                .isPresent();
    }

    /** One held pod keeps an adopted template as it is. In our own roll, the others wait behind the next pod. */
    private boolean blocksTheRest(List<DisruptionStatus> left) {
        return left.stream()
                .filter(verdict -> waitsFor(verdict, Kind.STATE_COPY, Kind.JOB, Kind.PAUSE))
                .anyMatch(verdict -> adopted.isPresent()
                        || (plan.step() instanceof RollStep.AwaitWork next
                                && next.pod().name().equals(verdict.pod())));
    }

    private static boolean waitsFor(DisruptionStatus verdict, Kind... kinds) {
        return Stream.of(kinds).anyMatch(kind -> kind.word.equals(verdict.waitsFor()));
    }
}
