package io.ringrift.operator.podupdate;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.api.ReplicatedStateStatus;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Revisions;
import io.ringrift.operator.model.VolumeRestore;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.BrokenLinks;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.workload.TemplateAdditions;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Everything that decides which pod makes way next.
 *
 * @param members in the order of their ordinals
 * @param pods by name; a member without one is not in it
 * @param electors whose majority makes a leader: Raft's voters, or in Bully's stages all members
 * @param raft whether Raft decides about the leader
 * @param durable whether Raft's log outlives its pod
 * @param ephemeral the owner accepts the loss of the state
 * @param led somebody has led, and something may have been written to the replicated state
 * @param leader empty: nobody leads
 * @param standings empty: the voters were not asked
 * @param handOverAsked when this leader was asked to hand over; empty: it was not
 * @param broken where Raft does not get through between voters
 * @param held why no pod that works may be evicted now, as the end of a sentence
 * @param paused the user holds the roll, so that even pods that never worked stay
 * @param templateKnown the StatefulSet's controller has seen the present template; before that a pod that is evicted might be made
 *     from the old one again
 * @param stranded members whose pod does not come, or does not end, for reasons that are not the template's: no roll waits for them
 * @param dead the members on dead nodes, for which no roll waits either
 * @param misplaced a voter that could run where no other does; empty: none is known to
 * @param work which pod is the best to go for the work queue, and whether it may
 * @param foreign members whose pod belongs to another cluster, or lacks the consent to use its disk
 * @param restoring a member whose volumes are being filled from a backup; empty: there is none
 * @param kept the members that a suspended state needs
 */
@RecordBuilder
public record RollView(
        List<String> members,
        Map<String, RollPod> pods,
        Set<String> electors,
        boolean raft,
        boolean durable,
        boolean ephemeral,
        boolean led,
        Optional<String> leader,
        Optional<Standings> standings,
        Optional<Instant> handOverAsked,
        BrokenLinks broken,
        Optional<String> held,
        boolean paused,
        boolean templateKnown,
        Set<String> stranded,
        DeadNodes dead,
        Optional<MisplacedVoter> misplaced,
        WorkGate work,
        Set<String> foreign,
        Optional<String> restoring,
        Map<String, PodHold> kept,
        Majorities majorities,
        RollPace pace)
        implements RollViewBuilder.With {
    public RollView {
        members = List.copyOf(members);
        pods = Map.copyOf(pods);
        electors = Set.copyOf(electors);
        stranded = Set.copyOf(stranded);
        foreign = Set.copyOf(foreign);
    }

    /**
     * @param workload as it is stored; empty: it was not made yet, or its pods are not ours to roll: then none is outdated
     * @param livePods the cluster's pods, and possibly others
     * @param stage the higher of the stages that agents are in
     * @param held why no pod may be evicted now
     */
    public static RollView of(
            ClusterModel model,
            Optional<StatefulSet> workload,
            Stream<Pod> livePods,
            ClusterObservation seen,
            int stage,
            Optional<String> held) {
        Map<String, String> template = workload.map(set -> RollPod.orEmpty(
                        set.getSpec().getTemplate().getMetadata().getAnnotations()))
                .orElse(Map.of());
        TemplateAdditions additions =
                workload.map(set -> TemplateAdditions.of(model, set)).orElse(TemplateAdditions.NONE);
        Map<String, RollPod> pods = new HashMap<>();
        List<Pod> live = livePods.toList();
        Set<String> foreign = workload.stream()
                .flatMap(set -> live.stream().filter(pod -> ForeignPods.isForeign(pod, set, seen)))
                .map(pod -> pod.getMetadata().getName())
                .filter(model.members()::contains)
                .collect(Collectors.toUnmodifiableSet());
        live.stream()
                .filter(pod -> workload.isPresent())
                .filter(pod -> model.members().contains(pod.getMetadata().getName()))
                .forEach(pod -> pods.put(
                        pod.getMetadata().getName(),
                        RollPod.of(pod, template, additions, model.spec(), report(pod, seen))));
        return new RollView(
                model.members(),
                pods,
                Set.copyOf(model.electors(stage)),
                model.spec().modesAt(stage).raftDecides(),
                seen.isDurable(model.spec()),
                model.ephemeralState(),
                seen.leadership().filter(leadership -> leadership.epoch() > 0).isPresent()
                        && (ReplicatedStateStatus.isHeld(model.state()) || !seen.stateIsEmpty()),
                seen.leader(),
                Optional.empty(),
                Optional.empty(),
                seen.brokenLinks(),
                held,
                false,
                workload.filter(Revisions::isObserved).isPresent(),
                seen.stranded(),
                DeadNodes.NONE,
                Optional.empty(),
                WorkGate.OPEN,
                foreign,
                live.stream()
                        .filter(VolumeRestore::isUnderWay)
                        .map(pod -> pod.getMetadata().getName())
                        .filter(model.members()::contains)
                        .min(String::compareTo),
                Map.of(),
                Majorities.ELECTORS_ONLY,
                RollPace.of(model.spec()));
    }

    /** The pod may have been read later than {@code seen}, whose reply is then that of the pod it has replaced. */
    private static Optional<AgentReport> report(Pod pod, ClusterObservation seen) {
        String name = pod.getMetadata().getName();
        return seen.report(name)
                .filter(_ -> seen.pods().containsKey(name)
                        && seen.pods().get(name).uid().equals(pod.getMetadata().getUid()));
    }

    /** The same once the voters have answered. */
    public RollView with(Standings answered) {
        return withStandings(Optional.of(answered));
    }

    /** The pod of the member that leads. */
    public Optional<RollPod> leaderPod() {
        return leader.map(pods::get);
    }

    public boolean leads(String member) {
        return leader.equals(Optional.of(member));
    }

    /** Whether the member has a vote in Raft, even if that only runs in the shadow. */
    public boolean votes(String member) {
        return majorities.voters().contains(member) || (raft && electors.contains(member));
    }

    public boolean isReady(String member) {
        return pods.containsKey(member) && pods.get(member).readySince().isPresent();
    }

    /** Whether a leader needs a majority of all members. */
    public boolean needsMembers() {
        return !raft || majorities.ofMembers();
    }

    /** Whether a quick roll has a ready pod of the new template, so that several are about to follow. */
    public boolean isPastFirstPod() {
        return pace.isQuick() && pods.values().stream().anyMatch(pod -> !pod.outdated() && isReady(pod.name()));
    }

    /** A quick roll keeps even an idle leader to the end, so that its successor need not be replaced too. */
    public boolean goesLast(String member) {
        return pace.isQuick()
                && leads(member)
                && isReady(member)
                && pods.get(member).outdated();
    }

    /** Whether the replicated state would be lost with that pod, so that it is never evicted. */
    public boolean holdsOnlyCopy(RollPod pod) {
        return PodHolds.stateCopy(this, pod).isPresent();
    }

    /** Why a dead node keeps that pod from being replaced; empty if none does. */
    public Optional<PodHold> heldByDeadNode(RollPod pod) {
        return DeadNodes.hold(this, pod);
    }

    /**
     * The ready members whose agent does not answer, unless the others need them for a majority. Kubernetes takes most of a
     * minute to notice a dead node, and this is how its pods look until then.
     */
    Set<String> silentAndSpare() {
        List<String> absent = members.stream()
                .filter(member -> !PodHolds.answers(this, member))
                .toList();
        if (needsMembers() && !Majorities.canSpareOne(members.size(), absent.size())) {
            return Set.of();
        }
        boolean sparesVoter = !raft
                || Majorities.canSpareOne(
                        electors.size(),
                        absent.stream().filter(electors::contains).count());
        return absent.stream()
                .filter(member -> isReady(member) && (sparesVoter || !electors.contains(member)))
                .collect(Collectors.toSet());
    }

    /** Whether that voter counts for nothing in an election, because Raft's port is blocked. */
    boolean isCutOff(String member) {
        return raft && !broken.isEmpty() && broken.cutOff(leader).contains(member);
    }

    /** Whether that member can have a part in an election, as far as its disk and Raft's port decide. */
    boolean canVote(RollPod pod) {
        return !pod.cannotWrite() && !isCutOff(pod.name());
    }

    List<RollPod> outdated() {
        return pods.values().stream()
                .filter(pod -> pod.outdated() || foreign.contains(pod.name()))
                .toList();
    }

    /** Members whose pod was made from another template than the present one. */
    public Set<String> outdatedMembers() {
        return outdated().stream().map(RollPod::name).collect(Collectors.toUnmodifiableSet());
    }

    /** How far the roll is. */
    public RollProgress progress() {
        return new RollProgress(
                pods.size() - outdated().size(), members.size(), !outdated().isEmpty(), Optional.empty());
    }
}
