package io.ringrift.operator.rollout;

import io.ringrift.operator.rollout.RolloutState.Move;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What differs when a new cluster goes to its first stage. Its pods are still arriving, which may take hours, so a gate
 * that says no does not always mean that something is wrong.
 */
final class Startup {
    private final RolloutRequest spec;
    private final Collection<NodeReport> reports;
    private final Set<String> answering;

    Startup(RolloutRequest spec, Collection<NodeReport> reports) {
        this.spec = spec;
        this.reports = reports;
        this.answering = reports.stream()
                .map(NodeReport::node)
                .filter(Set.copyOf(spec.nodes())::contains)
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Whether a gate that keeps saying no fails the start before its deadline. Until every member answers, each newcomer
     * makes the views differ for a moment. Agents that are short of CPU need longer to found a cluster.
     */
    boolean shouldHaveSettled() {
        return answering.size() == spec.nodes().size() && !spec.shortOfCpu();
    }

    /** Why the gates cannot hold yet at that stage; empty if enough agents answer. */
    Optional<String> missing(int stage, List<String> voters) {
        int majority = spec.nodes().size() / 2 + 1;
        if (answering.size() < majority) {
            return Optional.of(
                    answering.size() + " of " + spec.nodes().size() + " agents answer, " + majority + " are needed; "
                            + UnreachableMembers.describe(silent(spec.nodes().reversed()), spec.absent()));
        }
        return missingVoters(stage, voters);
    }

    /**
     * Why that stage is not handed out yet. With Raft, an agent waits for a leader before its pod is ready, and a
     * workload's owner replaces the next pod only then: each pod before the voters would delay the roll.
     */
    Optional<Gate> premature(int stage, List<String> voters) {
        return missingVoters(stage, voters)
                .filter(why -> spec.foreignWorkload())
                .map(why -> Gate.wait(Gate.Name.RAFT_AVAILABLE, why));
    }

    /** Whether a voter has not come and no group exists, so that other voters may take their place at once. */
    boolean lacksFounder(Move move) {
        boolean founded = spec.raftHasRun()
                || reports.stream()
                        .flatMap(report -> report.raft().stream())
                        .anyMatch(raft -> raft.available() || raft.commitIndex().isPresent());
        return !founded
                && move.voters().stream()
                        .anyMatch(voter -> spec.absent().containsKey(voter)
                                || !spec.nodes().contains(voter));
    }

    private Optional<String> missingVoters(int stage, List<String> voters) {
        List<String> silent = silent(voters);
        return spec.ladder().get(stage).raftDecides() && !silent.isEmpty()
                ? Optional.of("Raft needs every voter to begin; " + UnreachableMembers.describe(silent, spec.absent()))
                : Optional.empty();
    }

    private List<String> silent(List<String> members) {
        return members.stream().filter(member -> !answering.contains(member)).toList();
    }
}
