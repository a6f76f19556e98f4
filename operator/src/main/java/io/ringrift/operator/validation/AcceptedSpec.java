package io.ringrift.operator.validation;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.api.AcceptedSpecStatus;
import io.ringrift.operator.api.ConsensusMode;
import io.ringrift.operator.api.MembershipMode;
import io.ringrift.operator.api.Modes;
import io.ringrift.operator.api.ReplicatedStateStatus;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.Token;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The spec that the operator acts on. After a refused edit that is the last accepted spec, plus whatever lowers the stage
 * or a mode. People make typos during incidents, and a typo must not block the rollback. Pure.
 *
 * @param spec empty if the spec is refused and the cluster has never run
 * @param problems why the resource's own spec is refused; empty if it is not
 * @param estimated no accepted spec was recorded, so this one must not reach any pod, volume or Service
 */
public record AcceptedSpec(Optional<RingRiftClusterSpec> spec, List<String> problems, boolean estimated) {
    /** The modes of both protocols, from the lowest stage to the highest. */
    private static final List<Token> ASCENDING = List.of(
            MembershipMode.HTTP,
            MembershipMode.HYBRID,
            MembershipMode.SWIM,
            ConsensusMode.BULLY,
            ConsensusMode.HYBRID,
            ConsensusMode.RAFT);

    /** Judges the resource alone, and estimates nothing. */
    public static AcceptedSpec of(RingRiftCluster stored) {
        return of(stored, Optional.empty(), "");
    }

    /**
     * @param workload the members' StatefulSet; without it nothing is estimated
     * @param defaultImage the agent that comes with this operator
     */
    public static AcceptedSpec of(RingRiftCluster stored, Optional<StatefulSet> workload, String defaultImage) {
        RingRiftClusterSpec edited = stored.getSpec();
        RingRiftClusterStatus status = stored.knownStatus();
        List<String> problems = edited == null
                ? List.of("spec cannot be read by this operator: it was stored under another version of the CRD")
                : Stream.concat(
                                SpecValidator.problems(stored).stream(),
                                workload.stream()
                                        .flatMap(set -> Stream.concat(
                                                StateVolumeValidator.problem(edited, set).stream(),
                                                AgentImageValidator.problem(edited, status, set, defaultImage)
                                                        .stream())))
                        .toList();
        if (problems.isEmpty()) {
            return new AcceptedSpec(Optional.of(edited), problems, false);
        }
        Optional<RingRiftClusterSpec> recorded = recorded(status);
        Optional<RingRiftClusterSpec> spec = edited == null
                ? recorded
                : recorded.or(() -> workload.filter(any -> status.stage() != null && status.rollout() != null)
                                .map(set -> estimate(edited, status, set)))
                        .map(last -> lowered(last, edited, Objects.requireNonNullElse(status.stage(), last.stage())));
        return new AcceptedSpec(spec, problems, recorded.isEmpty());
    }

    static Optional<RingRiftClusterSpec> recorded(RingRiftClusterStatus status) {
        return Optional.ofNullable(status.acceptedSpec())
                .map(AcceptedSpecStatus::secretData)
                .flatMap(SpecCodec::decode);
    }

    /** What to record before the spec is acted on. */
    public AcceptedSpecStatus status() {
        return new AcceptedSpecStatus(
                spec.orElseThrow().stage(),
                spec.filter(any -> !estimated).flatMap(SpecCodec::encode).orElse(null));
    }

    private static RingRiftClusterSpec lowered(RingRiftClusterSpec last, RingRiftClusterSpec edited, int running) {
        int target = edited.stage() < 0 ? last.stage() : Math.min(last.stage(), edited.stage());
        // An override acts at once, so it must not raise the mode of the running stage either.
        List<Integer> stages = List.of(Math.min(running, target), target);
        MembershipMode membership =
                lowerOf(last, edited, stages, Modes::membership).membership().mode();
        ConsensusMode consensus =
                lowerOf(last, edited, stages, Modes::consensus).consensus().mode();
        return last.withStage(target)
                .withMembership(last.membership().withMode(membership))
                .withConsensus(last.consensus().withMode(consensus));
    }

    /** Returns the edited spec, unless it raises that mode at one of the stages. */
    private static RingRiftClusterSpec lowerOf(
            RingRiftClusterSpec last, RingRiftClusterSpec edited, List<Integer> stages, Function<Modes, Token> mode) {
        boolean raises = stages.stream()
                .anyMatch(stage -> ASCENDING.indexOf(mode.apply(edited.modesAt(stage)))
                        > ASCENDING.indexOf(mode.apply(last.modesAt(stage))));
        return raises ? last : edited;
    }

    /** The refused spec with the stage, size, voters and modes that are running. */
    private static RingRiftClusterSpec estimate(
            RingRiftClusterSpec edited, RingRiftClusterStatus status, StatefulSet workload) {
        int recovery = Optional.ofNullable(status.replicatedState())
                .map(ReplicatedStateStatus::recoveryGeneration)
                .orElse(edited.consensus().recoveryGeneration());
        MembershipMode membership = Optional.ofNullable(status.membership())
                .map(known -> Token.find(MembershipMode.values(), known.mode()))
                .orElse(edited.membership().mode());
        ConsensusMode consensus = Optional.ofNullable(status.consensus())
                .map(known -> Token.find(ConsensusMode.values(), known.mode()))
                .orElse(edited.consensus().mode());
        return edited.withStage(Optional.ofNullable(status.acceptedSpec())
                        .map(AcceptedSpecStatus::stage)
                        .orElse(status.stage()))
                .withReplicas(workload.getSpec().getReplicas())
                .withMembership(edited.membership().withMode(membership))
                .withUpdateStrategy(null)
                .withConsensus(edited.consensus()
                        .withMode(consensus)
                        .withVoterNames(status.rollout().voters())
                        .withRecoveryGeneration(recovery));
    }
}
