package io.ringrift.agent.runtime;

import io.ringrift.agent.coordinator.AgentEvent;
import io.ringrift.agent.membership.Member;
import io.ringrift.agent.membership.MemberState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the living members that SWIM has taken over from HTTP polling. SWIM finds its members through polls, so they
 * are ALIVE already and no event announces them, but users search the log for SWIM's word. Not thread-safe.
 */
final class SwimConfirmations {
    private List<Member> last = List.of();
    private Set<String> confirmed = new HashSet<>();

    /** Notes a change that has a log line of its own. */
    void logged(AgentEvent.MemberChanged change) {
        if (isConfirmed(change.source(), change.state())) {
            confirmed.add(change.nodeId());
        }
    }

    /** Returns the members that SWIM holds alive now, and that the log has not said so of. */
    @SuppressWarnings(
            "ReferenceEquality") // The table makes a new list for each change, and this runs after each message.
    List<Member> take(List<Member> members) {
        if (members == last) {
            return List.of();
        }
        last = members;
        Set<String> before = confirmed;
        confirmed = new HashSet<>();
        List<Member> added = new ArrayList<>();
        for (Member member : members) {
            if (isConfirmed(member.source(), member.state())) {
                confirmed.add(member.nodeId());
                if (!before.contains(member.nodeId())) {
                    added.add(member);
                }
            }
        }
        return added;
    }

    private static boolean isConfirmed(Member.Source source, MemberState state) {
        return source == Member.Source.SWIM && state == MemberState.ALIVE;
    }
}
