package io.ringrift.operator.status;

import io.fabric8.kubernetes.api.model.Condition;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.model.StrandedGroup;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.rollout.UnreachableMembers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Says why nobody leads, and when that has lasted too long for an election. */
final class MissingLeader {
    static final String REASON = "NoLeader";

    /** Covers Bully's lease and an election after it. */
    private static final Duration ELECTION = Duration.ofSeconds(30);

    private static final Duration RECHECK = Duration.ofSeconds(10);

    private MissingLeader() {}

    /** Empty if somebody leads, or if there is no member who could. */
    static Optional<String> describe(Facts facts) {
        ClusterObservation seen = facts.observation();
        if (seen.leader().isPresent() || seen.members().isEmpty() || facts.isScaledToZero()) {
            return Optional.empty();
        }
        Map<String, String> reasons = new TreeMap<>(seen.absent());
        for (AgentReport report : seen.reports()) {
            report.raft().flatMap(AgentReport.RaftPeer::message).ifPresent(why -> reasons.put(report.nodeId(), why));
        }
        String members = reasons.isEmpty()
                ? ""
                : " " + ClusterConditions.sentence(UnreachableMembers.describe(List.copyOf(reasons.keySet()), reasons));
        return Optional.of("No leader is elected." + members + " "
                + removedVoters(facts)
                        .or(() ->
                                Isolation.advice(seen, facts.cluster().getSpec().ports()))
                        .or(() -> awaitedFounders(facts))
                        .orElse("An election needs a majority that runs, is connected and can write to its disks."));
    }

    /** Empty unless Raft alone elects, and the voters that answer have no group yet. */
    static Optional<String> awaitedFounders(Facts facts) {
        ClusterObservation seen = facts.observation();
        List<String> voters = facts.decision().assignment().base().voters();
        List<AgentReport> present =
                voters.stream().flatMap(voter -> seen.report(voter).stream()).toList();
        List<String> awaited =
                voters.stream().filter(seen.absent()::containsKey).toList();
        boolean isNew = present.stream()
                .allMatch(report -> report.modes().consensus().equals("raft")
                        && report.raft()
                                .filter(peer -> peer.group().isEmpty() && !peer.dataLost())
                                .isPresent());
        return isNew && !present.isEmpty() && !awaited.isEmpty()
                ? Optional.of("A new Raft group needs every voter, not only a majority, so it waits for "
                        + UnreachableMembers.names(awaited) + ".")
                : Optional.empty();
    }

    private static Optional<String> removedVoters(Facts facts) {
        ClusterObservation seen = facts.observation();
        return StrandedGroup.find(
                        seen.reports().stream()
                                .flatMap(report -> report.raft().stream())
                                .map(AgentReport.RaftPeer::voters),
                        seen.members())
                .map(group -> group.advice(facts.cluster().getSpec().workloadRef() != null) + ".");
    }

    /** A new cluster may wait long for its pods, so its first election is timed from when all its agents run. */
    static boolean isOverdue(Facts facts) {
        RingRiftClusterStatus recorded = facts.cluster().knownStatus();
        Instant now = facts.now();
        boolean hasElected = !facts.decision().state().isUnconfirmed()
                && recorded.consensus() != null
                && recorded.consensus().epoch() != null
                && recorded.consensus().epoch() > 0;
        return hasLasted(recorded, ClusterConditions.LEADER_ELECTED, "False", now)
                && (hasElected || hasLasted(recorded, ClusterConditions.CONVERGED, "True", now));
    }

    /** Agents that cannot elect report nothing new, so only a timer finds the election overdue. */
    static Optional<Duration> recheck(RingRiftClusterStatus report) {
        return find(report, ClusterConditions.LEADER_ELECTED, "False")
                .flatMap(_ -> find(report, ClusterConditions.DEGRADED, "False"))
                .map(_ -> RECHECK);
    }

    private static boolean hasLasted(RingRiftClusterStatus status, String type, String value, Instant now) {
        return find(status, type, value)
                .filter(found -> !Instant.parse(found.getLastTransitionTime())
                        .plus(ELECTION)
                        .isAfter(now))
                .isPresent();
    }

    private static Optional<Condition> find(RingRiftClusterStatus status, String type, String value) {
        return status.conditions().stream()
                .filter(condition -> type.equals(condition.getType()) && value.equals(condition.getStatus()))
                .findFirst();
    }
}
