package io.ringrift.operator.rollout;

import io.ringrift.operator.api.Modes;
import io.ringrift.operator.model.StrandedGroup;
import io.ringrift.operator.observation.BrokenLinks;
import io.ringrift.operator.observation.RaftLinks;
import io.ringrift.operator.rollout.Gate.Name;
import io.ringrift.operator.rollout.Gate.Verdict;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** What is asked of Raft where it is to run; where it is not, everything holds. */
final class RaftGates {
    /**
     * So many entries a voter may be behind. Agents are not asked in the same instant, and a busy log grows by some hundred entries a
     * second: less than this says nothing.
     */
    static final long MOST_BEHIND = 5_000;

    private final Assignment assignment;
    private final RolloutRequest spec;
    private final Map<String, NodeReport.Raft> peers = new TreeMap<>();
    private final Collection<NodeReport> reports;

    /** @param reports of members alone */
    RaftGates(Assignment assignment, RolloutRequest spec, Collection<NodeReport> reports) {
        this.assignment = assignment;
        this.spec = spec;
        this.reports = reports;
        reports.forEach(report -> report.raft().ifPresent(raft -> peers.put(report.node(), raft)));
    }

    List<Gate> ask() {
        return List.of(available(), caughtUp(), dataIntact());
    }

    private Gate available() {
        List<String> asked =
                reports.stream().map(NodeReport::node).filter(this::needsRaft).toList();
        List<String> unknown =
                asked.stream().filter(node -> !peers.containsKey(node)).toList();
        if (!unknown.isEmpty()) {
            return Gate.wait(Name.RAFT_AVAILABLE, "no Raft status yet from " + String.join(", ", unknown));
        }
        List<String> without =
                asked.stream().filter(node -> !peers.get(node).available()).toList();
        if (!without.isEmpty()) {
            Map<String, String> reasons = without.stream()
                    .collect(Collectors.toMap(
                            node -> node, node -> peers.get(node).message().replaceFirst("\\.$", "")));
            return Gate.fail(
                    Name.RAFT_AVAILABLE,
                    "Raft is not available on " + UnreachableMembers.describe(without, reasons) + removedVoters());
        }
        Set<String> leaders = asked.stream()
                .filter(this::votes)
                .map(node -> peers.get(node).leader().orElse("nobody"))
                .collect(Collectors.toCollection(TreeSet::new));
        return leaders.size() <= 1
                ? Gate.pass(Name.RAFT_AVAILABLE)
                : Gate.fail(
                        Name.RAFT_AVAILABLE, "the voters report different Raft leaders: " + String.join(", ", leaders));
    }

    private String removedVoters() {
        return StrandedGroup.find(peers.values().stream().map(NodeReport.Raft::voters), spec.nodes())
                .filter(any -> !hasWorkingVoter())
                .map(group -> "; " + group.advice(spec.foreignWorkload()))
                .orElse("");
    }

    private Gate caughtUp() {
        Map<String, NodeReport.Raft> voters = new TreeMap<>(peers);
        voters.keySet().removeIf(node -> !votes(node) || !needsRaft(node));
        if (voters.isEmpty()
                && !peers.isEmpty()
                && assignment.base().modes(spec.ladder()).raftEnabled()) {
            return Gate.wait(Name.VOTERS_CAUGHT_UP, "no voter has reported yet");
        }
        Map<String, RaftLinks> evidence = new TreeMap<>();
        voters.forEach((node, raft) -> raft.links().ifPresent(links -> evidence.put(node, links)));
        BrokenLinks broken = BrokenLinks.of(evidence);
        if (!broken.isEmpty()) {
            return Gate.fail(
                    Name.VOTERS_CAUGHT_UP,
                    broken.describe() + (broken.areAllOneWay() ? ", or a voter is still starting" : ""));
        }
        var problems = new SharedProblems();
        voters.forEach((node, raft) -> {
            Set<String> wanted = new TreeSet<>(assignment.settingOf(node).voters());
            wanted.removeIf(voter -> isDispensable(voter) && !raft.voters().contains(voter));
            if (!raft.voters().equals(wanted)) {
                problems.add(
                        node,
                        "reports",
                        "report",
                        "the voters " + new TreeSet<>(raft.voters()) + ", expected " + wanted);
            }
        });
        if (problems.isEmpty()) {
            addLagging(voters, problems);
        }
        if (problems.isEmpty()) {
            addUnproven(evidence, voters.keySet(), problems);
        }
        return problems.gate(Name.VOTERS_CAUGHT_UP, Verdict.WAIT);
    }

    private static void addLagging(Map<String, NodeReport.Raft> voters, SharedProblems problems) {
        long end = voters.values().stream()
                .mapToLong(raft -> raft.commitIndex().orElse(0))
                .max()
                .orElse(0);
        voters.forEach((node, raft) -> {
            long behind = end - raft.appliedIndex().orElse(end);
            if (behind > MOST_BEHIND) {
                problems.add(node, "is", "are", behind + " entries behind");
            } else if (raft.appliedIndex().isEmpty() && raft.available()) {
                problems.add(node, "has", "have", "no log yet");
            } else if (raft.appliedIndex().isEmpty()) {
                problems.add(node, "is", "are", "not participating");
            }
        });
    }

    /** A link must be known to work: a short verification could end before a broken one counts as broken. */
    private static void addUnproven(Map<String, RaftLinks> evidence, Set<String> voters, SharedProblems problems) {
        evidence.forEach((from, links) -> voters.stream()
                .filter(to -> !to.equals(from) && !links.reached().contains(to))
                .forEach(to -> problems.add(
                        from,
                        "waits",
                        "wait",
                        "for an answer from " + to + " on TCP "
                                + evidence.getOrDefault(to, links).port())));
    }

    private Gate dataIntact() {
        var losses = new SharedProblems();
        peers.entrySet().stream()
                .filter(peer -> peer.getValue().dataLost())
                .forEach(peer -> losses.add(peer.getKey(), peer.getValue().message()));
        return losses.gate(Name.DATA_INTACT, Verdict.FAIL);
    }

    /** Before Raft decides, members that do not vote have no part in it. */
    private boolean needsRaft(String node) {
        Modes modes = assignment.settingOf(node).modes(spec.ladder());
        return modes.raftEnabled() && (votes(node) || modes.raftDecides()) && !isDispensable(node);
    }

    /** A broken voter must not hold up the steps that lead to its replacement. */
    private boolean isDispensable(String node) {
        return votes(node) && !spec.voters().contains(node) && !works(node) && hasWorkingVoter();
    }

    private boolean hasWorkingVoter() {
        return assignment.base().voters().stream().anyMatch(this::works);
    }

    private boolean works(String node) {
        return peers.containsKey(node) && peers.get(node).available();
    }

    private boolean votes(String node) {
        return assignment.settingOf(node).voters().contains(node);
    }
}
