package io.ringrift.operator.rollout;

import io.ringrift.operator.api.Modes;
import io.ringrift.operator.rollout.Gate.Name;
import io.ringrift.operator.rollout.Gate.Verdict;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Asks every question of a step of what the cluster reports. */
final class Gates {
    private final Assignment assignment;
    private final RolloutRequest spec;
    private final Map<String, NodeReport> reports;
    private final boolean changesVoters;

    Gates(Assignment assignment, RolloutRequest spec, Collection<NodeReport> reports, boolean changesVoters) {
        this.changesVoters = changesVoters;
        this.assignment = assignment;
        this.spec = spec;
        Set<String> members = Set.copyOf(spec.nodes());
        this.reports = reports.stream()
                .filter(report -> members.contains(report.node()))
                .collect(Collectors.toMap(NodeReport::node, report -> report, (a, b) -> b, TreeMap::new));
    }

    List<Gate> ask() {
        List<Gate> gates = new ArrayList<>(askWithoutRaft());
        gates.addAll(new RaftGates(assignment, spec, reports.values()).ask());
        return gates;
    }

    /** The gates that apply while Raft decides nothing. */
    List<Gate> askWithoutRaft() {
        return List.of(acknowledged(), modes(), noFallback(), viewsAgree(), oneLeader(), noFalseFailure());
    }

    private Gate acknowledged() {
        var refusals = new SharedProblems();
        reports.values().stream()
                .filter(this::refuses)
                .forEach(report -> refusals.add(
                        report.node(),
                        "refused its",
                        "refused their",
                        "configuration: " + String.join("; ", report.refused())));
        if (!refusals.isEmpty()) {
            return refusals.gate(Name.ACKNOWLEDGED, Verdict.FAIL);
        }
        List<String> missing = late();
        if (!missing.isEmpty()) {
            return Gate.wait(Name.ACKNOWLEDGED, "not acknowledged yet by " + UnreachableMembers.names(missing));
        }
        // Whoever is cut off may still elect by the rules of before: only a minority cannot.
        int majority = spec.nodes().size() / 2 + 1;
        int there = spec.nodes().size() - absent().size();
        return there >= majority
                ? Gate.pass(Name.ACKNOWLEDGED)
                : Gate.wait(
                        Name.ACKNOWLEDGED,
                        there + " of " + spec.nodes().size() + " agents can be reached, " + majority + " are needed: "
                                + UnreachableMembers.describe(absent(), spec.absent()));
    }

    /** Everybody who can be reached runs what was handed out. */
    boolean reached() {
        return late().isEmpty() && reports.values().stream().noneMatch(this::refuses);
    }

    private List<String> late() {
        return spec.nodes().stream()
                .filter(node -> !acknowledges(node) && !spec.absent().containsKey(node))
                .toList();
    }

    private List<String> absent() {
        return spec.nodes().stream()
                .filter(node -> !acknowledges(node) && spec.absent().containsKey(node))
                .toList();
    }

    /** What it refused before says nothing of what it is given now. */
    private boolean refuses(NodeReport report) {
        return !report.refused().isEmpty()
                && report.refusedGeneration().orElse(Long.MAX_VALUE) >= assignment.generationOf(report.node());
    }

    private boolean acknowledges(String node) {
        NodeReport report = reports.get(node);
        if (report == null || report.generation().isEmpty()) {
            return false;
        }
        return report.generation().getAsLong() >= assignment.generationOf(node);
    }

    /** Of whom has not acknowledged yet, nothing else is expected either. */
    private Gate modes() {
        List<String> unknown = new ArrayList<>();
        var wrong = new SharedProblems();
        for (NodeReport report : reports.values()) {
            Modes wanted = assignment.settingOf(report.node()).modes(spec.ladder());
            if (acknowledges(report.node()) && !report.modes().equals(Optional.of(wanted))) {
                report.modes()
                        .ifPresentOrElse(
                                runs -> wrong.add(
                                        report.node(),
                                        "runs",
                                        "run",
                                        describe(runs) + ", expected " + describe(wanted)),
                                () -> unknown.add(report.node()));
            }
        }
        if (!wrong.isEmpty()) {
            return wrong.gate(Name.MODES, Verdict.FAIL);
        }
        return unknown.isEmpty()
                ? Gate.pass(Name.MODES)
                : Gate.wait(Name.MODES, "the modes of " + String.join(", ", unknown) + " are unknown");
    }

    private static String describe(Modes modes) {
        return modes.membership().token() + (modes.swimEnabled() ? " with SWIM" : " without SWIM") + ", "
                + modes.consensus().token() + (modes.raftEnabled() ? " with Raft" : " without Raft");
    }

    private Gate noFallback() {
        var active = new SharedProblems();
        reports.forEach((node, report) -> {
            report.fallbacks().forEach(reason -> active.add(node, reason));
            // A faulty voter must not hold up its own replacement.
            report.faults().stream()
                    .filter(fault -> !changesVoters || spec.voters().contains(fault.member()))
                    .forEach(fault -> active.add(node, fault.message()));
        });
        return active.gate(Name.NO_FALLBACK, Verdict.FAIL);
    }

    private Gate viewsAgree() {
        Map<String, List<String>> byHash = reports.values().stream()
                .collect(Collectors.groupingBy(
                        NodeReport::viewHash, TreeMap::new, Collectors.mapping(NodeReport::node, Collectors.toList())));
        return byHash.size() <= 1
                ? Gate.pass(Name.VIEWS_AGREE)
                : Gate.fail(Name.VIEWS_AGREE, "membership views differ between " + byHash.values());
    }

    private Gate oneLeader() {
        List<String> answers = new ArrayList<>(new TreeSet<>(reports.values().stream()
                .map(report -> report.leader().orElse("none") + " (epoch " + report.epoch() + ")")
                .toList()));
        if (answers.size() > 1) {
            boolean sameLeader =
                    reports.values().stream().map(NodeReport::leader).distinct().count() == 1;
            return Gate.fail(
                    Name.ONE_LEADER,
                    "the agents report different " + (sameLeader ? "epochs: " : "leaders: ")
                            + String.join(", ", answers));
        }
        boolean none =
                reports.values().stream().anyMatch(report -> report.leader().isEmpty());
        if (none) {
            return Gate.fail(Name.ONE_LEADER, "the cluster has no leader");
        }
        boolean fell = reports.values().stream().anyMatch(report -> report.epoch() < spec.epoch());
        return fell
                ? Gate.fail(
                        Name.ONE_LEADER,
                        answers.getFirst() + " leads under a stale epoch: " + spec.epoch() + " was seen before")
                : Gate.pass(Name.ONE_LEADER);
    }

    private Gate noFalseFailure() {
        var wrong = new SharedProblems();
        reports.forEach((node, report) -> report.notAlive().stream()
                .filter(reports::containsKey)
                .sorted()
                .forEach(victim -> wrong.add(
                        node,
                        "considers",
                        "consider",
                        victim + " suspected or failed, but it answered when last asked")));
        return wrong.gate(Name.NO_FALSE_FAILURE, Verdict.FAIL);
    }
}
