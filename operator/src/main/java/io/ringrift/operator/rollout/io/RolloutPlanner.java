package io.ringrift.operator.rollout.io;

import io.ringrift.operator.api.ConsensusStatus;
import io.ringrift.operator.api.DrillStatus;
import io.ringrift.operator.api.Durations;
import io.ringrift.operator.api.Modes;
import io.ringrift.operator.api.ReplicatedStateStatus;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.RolloutSpec;
import io.ringrift.operator.api.SuspensionStatus;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.TemplateDigest;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.AgentReport.AgentModes;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.rollout.AgentVersions;
import io.ringrift.operator.rollout.Assignment;
import io.ringrift.operator.rollout.Decision;
import io.ringrift.operator.rollout.HookVerdict;
import io.ringrift.operator.rollout.NodeReport;
import io.ringrift.operator.rollout.QueryResults;
import io.ringrift.operator.rollout.RolloutEngine;
import io.ringrift.operator.rollout.RolloutRecord;
import io.ringrift.operator.rollout.RolloutRequest;
import io.ringrift.operator.rollout.RolloutRequestBuilder;
import io.ringrift.operator.rollout.RolloutState;
import io.ringrift.operator.rollout.Setting;
import io.ringrift.operator.rollout.Step;
import io.ringrift.operator.rollout.config.RuntimeConfig;
import io.ringrift.operator.rollout.config.RuntimeDocuments;
import io.ringrift.operator.rollout.soak.SoakInput;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Puts the question to the roll-out's engine in its own words, and its answer into configuration documents. Pure. */
public final class RolloutPlanner {
    private RolloutPlanner() {}

    /**
     * @param asked whether every agent has been asked at least once: before that nothing is judged
     * @param highestSeen the highest configuration generation that can be seen anywhere
     * @param consent what the resource's gate says to the next step; empty: it has none
     */
    public static Decision decide(
            RingRiftCluster cluster,
            ClusterModel model,
            ClusterObservation seen,
            boolean asked,
            long highestSeen,
            Optional<HookVerdict> consent,
            SoakInput soak,
            QueryResults queries,
            Instant now) {
        RolloutState state = RolloutRecord.read(cluster.knownStatus(), highestSeen);
        RolloutRequest request = request(cluster, model, seen, consent);
        if (startsWithoutDisks(cluster, model) && !state.possibleVoters().equals(request.voters())) {
            state = state.withoutVoters();
        }
        boolean handedOutBefore = cluster.knownStatus().rollout() != null;
        if (!asked && handedOutBefore) {
            return RolloutEngine.hold(state, request, now);
        }
        return RolloutEngine.next(
                state,
                request,
                seen.reports().stream().map(RolloutPlanner::report).toList(),
                soak,
                // Nothing may strand a drill at the lower stage.
                request.drill() ? QueryResults.NONE : queries,
                now);
    }

    private static boolean startsWithoutDisks(RingRiftCluster cluster, ClusterModel model) {
        boolean hadNoAgent =
                cluster.knownStatus().stage() == null && cluster.knownStatus().consensus() == null;
        return model.stopped()
                && model.spec().workloadRef() == null
                && !cluster.wantsStop()
                && (hadNoAgent || !model.spec().persistsState());
    }

    /** What each agent is to run. */
    public static RuntimeDocuments documents(ClusterModel model, Assignment assignment) {
        RuntimeConfig base = config(model, assignment.baseGeneration(), assignment.base());
        Set<String> switched = assignment.switched();
        return switched.isEmpty()
                ? RuntimeDocuments.of(base)
                : new RuntimeDocuments(base, switched, config(model, assignment.nextGeneration(), assignment.next()));
    }

    private static RuntimeConfig config(ClusterModel model, long generation, Setting setting) {
        // Agents refuse a voter that is no member. A recalled one becomes a member after it is recorded.
        List<String> voters =
                setting.voters().stream().filter(model.members()::contains).toList();
        return new RuntimeConfig(
                generation,
                RuntimeConfig.keysAt(
                        model, setting.modes(ladder(model)), voters.isEmpty() ? setting.voters() : voters));
    }

    private static List<Modes> ladder(ClusterModel model) {
        return IntStream.rangeClosed(0, Modes.LAST_STAGE)
                .mapToObj(model.spec()::modesAt)
                .toList();
    }

    private static long highestEpoch(RingRiftCluster cluster, ClusterObservation seen) {
        ConsensusStatus known = cluster.knownStatus().consensus();
        long recorded = known == null || known.epoch() == null ? 0 : known.epoch();
        return Math.max(
                recorded,
                seen.leadership()
                        .map(ClusterObservation.ObservedLeadership::epoch)
                        .orElse(0L));
    }

    static RolloutRequest request(
            RingRiftCluster cluster, ClusterModel model, ClusterObservation seen, Optional<HookVerdict> consent) {
        RolloutSpec rollout = model.spec().rollout();
        // A lower spec.stage ends a drill at once, and a higher one waits for its end.
        Optional<DrillStatus> drill = cluster.knownStatus()
                .knownDrills()
                .running()
                .filter(running -> running.stage() <= model.spec().stage());
        return RolloutRequestBuilder.builder()
                .generation(cluster.getMetadata().getGeneration())
                .wish(TemplateDigest.ofWish(cluster.getSpec()))
                .targetStage(
                        drill.map(DrillStatus::targetStage).orElse(model.spec().stage()))
                .content(RuntimeConfig.digest(model))
                .ladder(ladder(model))
                // Named in another order they are the same.
                .voters(model.voters().stream().sorted().toList())
                .raftHasRun(raftHasRun(cluster, model))
                .neverRan(neverRan(cluster.knownStatus(), seen))
                .foreignWorkload(model.spec().workloadRef() != null)
                .nodes(highestOrdinalFirst(model.members()))
                .absent(seen.absent())
                .epoch(highestEpoch(cluster, seen))
                .soak(Durations.parse(rollout.soak()))
                .verify(Durations.parse(rollout.verify()))
                .steps(rollout.steps().stream().map(Step::parse).toList())
                .progressDeadline(Durations.parse(rollout.progressDeadline()))
                .automaticRollback(rollout.automaticRollback())
                .directive(RolloutAnnotation.of(cluster))
                // The hook has agreed to the whole drill.
                .consent(consent.filter(any -> drill.isEmpty()))
                .returnWithin(Durations.parse(rollout.knownReturnWithin()))
                .drill(drill.isPresent())
                // Nothing may strand a drill at the lower stage.
                .tooOld(new AgentVersions(seen.reports()).tooOld().filter(any -> drill.isEmpty()))
                .shortOfCpu(seen.reports().stream()
                        .anyMatch(report -> report.cpuShortage().isPresent()))
                .copies(Stream.ofNullable(cluster.knownStatus().suspension())
                        .flatMap(suspension -> suspension.copies().stream())
                        .map(SuspensionStatus.Copy::pod)
                        .toList())
                .build();
    }

    /** Nothing was handed out yet, or only stage 0 and too few agents ever came to elect a leader. */
    private static boolean neverRan(RingRiftClusterStatus status, ClusterObservation seen) {
        return status.rollout() == null
                || status.stage() == null
                        && status.rollout().healthySince() == null
                        && 2 * seen.reports().size() <= seen.members().size();
    }

    /** Who raises the recovery generation has a group founded from whatever is left, or from nothing. */
    private static boolean raftHasRun(RingRiftCluster cluster, ClusterModel model) {
        boolean holdsState = ReplicatedStateStatus.isHeld(model.state());
        boolean recovers = model.recoveryGeneration() > 0;
        return holdsState
                || !recovers
                        && cluster.knownStatus().history().stream()
                                .anyMatch(entry -> entry.stage() != null
                                        && model.spec().modesAt(entry.stage()).raftEnabled());
    }

    /** As a StatefulSet updates its pods; and where nobody chose them, the voters are the lowest ordinals. */
    private static List<String> highestOrdinalFirst(List<String> members) {
        List<String> order = new ArrayList<>(members);
        Collections.reverse(order);
        return order;
    }

    private static NodeReport report(AgentReport report) {
        return new NodeReport(
                report.nodeId(),
                report.generation(),
                report.refused().map(AgentReport.Refusal::problems).orElse(List.of()),
                report.refused().map(AgentReport.Refusal::generation).orElse(OptionalLong.empty()),
                modes(report.modes()),
                report.fallbacks(),
                report.gatingFaults(),
                report.viewHash(),
                report.leader(),
                report.epoch(),
                report.view().entrySet().stream()
                        .filter(peer -> Set.of("SUSPECTED", "FAILED").contains(peer.getValue()))
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toUnmodifiableSet()),
                report.raft().map(peer -> raft(peer.withLinks(report.links()))));
    }

    /** Empty where the agent has words for them that this operator does not know. */
    static Optional<Modes> modes(AgentModes modes) {
        return Modes.parse(modes.swimEnabled(), modes.membership(), modes.raftEnabled(), modes.consensus());
    }

    private static NodeReport.Raft raft(AgentReport.RaftPeer peer) {
        return new NodeReport.Raft(
                peer.available(),
                peer.message().orElse("no reason was reported"),
                peer.leader(),
                peer.voters(),
                peer.commitIndex(),
                peer.appliedIndex(),
                peer.dataLost(),
                peer.links());
    }
}
