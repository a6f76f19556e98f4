package io.ringrift.operator.page;

import io.ringrift.operator.api.UnavailableMember;
import io.ringrift.operator.observation.AgentReply;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One member as the agents see it.
 *
 * @param state what most of them hold it to be: ALIVE, SUSPECTED, FAILED or LEFT; UNREACHABLE if none knows it
 * @param accusers whose agents hold it to be suspected or failed; the first {@link #MOST_ACCUSERS}
 * @param silent why its own agent does not answer the operator, as a phrase; null where it does, or was not asked
 */
public record MemberBrief(String id, String state, List<String> accusers, String silent) {
    private static final int MOST_ACCUSERS = 20;
    private static final Set<String> ACCUSED = Set.of("SUSPECTED", "FAILED");

    /** Everybody whom the agents know, in the order of their names. */
    public static List<MemberBrief> of(Map<String, AgentReply> replies) {
        var seen = new ClusterObservation(List.copyOf(replies.keySet()), Map.of(), replies);
        Map<String, String> states = seen.states();
        List<AgentReport> reports = seen.reports();
        replies.keySet().forEach(member -> states.putIfAbsent(member, UnavailableMember.UNREACHABLE));
        return states.entrySet().stream()
                .map(member -> new MemberBrief(
                        member.getKey(),
                        member.getValue(),
                        ACCUSED.contains(member.getValue()) ? accusers(reports, member.getKey()) : List.of(),
                        replies.get(member.getKey()) instanceof AgentReply.Silent silent ? silent.reason() : null))
                .toList();
    }

    private static List<String> accusers(List<AgentReport> reports, String member) {
        return reports.stream()
                .filter(report -> ACCUSED.contains(report.view().getOrDefault(member, "")))
                .map(AgentReport::nodeId)
                .sorted()
                .limit(MOST_ACCUSERS)
                .toList();
    }
}
