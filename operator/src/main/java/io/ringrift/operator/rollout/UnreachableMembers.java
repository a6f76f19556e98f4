package io.ringrift.operator.rollout;

import java.util.List;
import java.util.Map;

/** Tells of members that cannot be reached, those with the same reason together. Pure. */
public final class UnreachableMembers {
    private static final int MOST_NAMES = 5;

    private UnreachableMembers() {}

    /**
     * @param members who is told of, in order; at least one
     * @param reasons by member, as a clause such as "has no pod"
     */
    public static String describe(List<String> members, Map<String, String> reasons) {
        var problems = new SharedProblems();
        members.forEach(member -> problems.add(member, reasons.getOrDefault(member, "")));
        return problems.describe();
    }

    /** The first few names, and how many more there are. */
    public static String names(List<String> names) {
        return names.size() <= MOST_NAMES
                ? String.join(", ", names)
                : String.join(", ", names.subList(0, MOST_NAMES)) + " and " + (names.size() - MOST_NAMES) + " more";
    }

    /** Says who runs a stage that was handed out. Who cannot be reached has it in the configuration of its pod. */
    static String whoRuns(int stage, RolloutRequest spec) {
        List<String> absent =
                spec.nodes().stream().filter(spec.absent()::containsKey).toList();
        if (absent.isEmpty()) {
            return "every agent runs stage " + stage;
        }
        return (spec.nodes().size() - absent.size()) + " of " + spec.nodes().size() + " agents run stage " + stage
                + "; " + names(absent)
                + (absent.size() == 1 ? " gets it when it is back" : " get it when they are back");
    }
}
