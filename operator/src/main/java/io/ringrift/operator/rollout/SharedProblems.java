package io.ringrift.operator.rollout;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Collects the problems of members, and states each problem once, with all members that have it. */
final class SharedProblems {
    private final Map<Problem, List<String>> members = new LinkedHashMap<>();

    private record Problem(String afterOne, String afterSeveral) {
        String of(List<String> names) {
            return UnreachableMembers.names(names) + (names.size() == 1 ? afterOne : afterSeveral);
        }
    }

    /** Adds a problem that reads "a, b: reason". An empty reason leaves only the names. */
    void add(String member, String reason) {
        String text = reason.isEmpty() ? "" : ": " + reason.replaceFirst("\\.$", "");
        add(member, new Problem(text, text));
    }

    /** Adds a problem that reads "a has no log" or "a, b have no log". */
    void add(String member, String singularVerb, String pluralVerb, String rest) {
        add(member, new Problem(" " + singularVerb + " " + rest, " " + pluralVerb + " " + rest));
    }

    private void add(String member, Problem problem) {
        members.computeIfAbsent(problem, first -> new ArrayList<>()).add(member);
    }

    boolean isEmpty() {
        return members.isEmpty();
    }

    String describe() {
        return members.entrySet().stream()
                .map(shared -> shared.getKey().of(shared.getValue()))
                .collect(Collectors.joining("; "));
    }

    /** The gate passes if there is no problem, and has that verdict otherwise. */
    Gate gate(Gate.Name name, Gate.Verdict otherwise) {
        return new Gate(name, isEmpty() ? Gate.Verdict.PASS : otherwise, describe());
    }
}
