package io.ringrift.operator.status;

import io.ringrift.operator.api.MembershipStatus;
import io.ringrift.operator.api.UnavailableMember;
import io.ringrift.operator.observation.AgentReply;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Counts the members for the status, and says which are unavailable, why, and since when. Pure. */
final class MembershipReport {
    /** The status of a large cluster must stay small in an outage. */
    private static final int MOST_NAMED = 20;

    private static final Set<String> ACCUSED = Set.of("SUSPECTED", "FAILED");

    private final ClusterObservation seen;
    private final Map<String, String> states;
    private final Map<String, String> absent;
    private final Set<String> silent;
    private final Map<String, String> noticed = new HashMap<>();
    private final Instant now;

    private MembershipReport(Facts facts) {
        this.seen = facts.observation();
        this.states = seen.states();
        this.absent = seen.absent();
        this.silent = Set.copyOf(seen.silent());
        this.now = facts.now();
        seen.members().forEach(member -> states.putIfAbsent(member, UnavailableMember.UNREACHABLE));
        Stream.ofNullable(facts.cluster().knownStatus().membership())
                .flatMap(previous -> previous.unavailable().stream())
                .forEach(member -> noticed.put(member.name(), member.since()));
    }

    /** Returns null for a cluster that has stopped on purpose. */
    static MembershipStatus of(Facts facts) {
        if (facts.isScaledToZero() && facts.observation().reports().isEmpty()) {
            return null;
        }
        return new MembershipReport(facts).status(facts.rollout().voters());
    }

    private MembershipStatus status(List<String> voters) {
        return new MembershipStatus(
                seen.majority(report -> report.modes().membership()).orElse(null),
                states.size() - count("LEFT"),
                count("ALIVE"),
                count("SUSPECTED"),
                count("FAILED"),
                seen.reports().stream().anyMatch(AgentReport::swimFallbackActive),
                // The leader and the voters come first, because they decide whether the cluster serves.
                Stream.of(seen.leader().stream().toList(), voters, seen.members())
                        .flatMap(List::stream)
                        .distinct()
                        .filter(Set.copyOf(seen.members())::contains)
                        .flatMap(member -> unavailable(member).stream())
                        .limit(MOST_NAMED)
                        .toList());
    }

    private int count(String state) {
        return Collections.frequency(states.values(), state);
    }

    private Optional<UnavailableMember> unavailable(String member) {
        boolean notAccusedYet = absent.containsKey(member) && states.get(member).equals("ALIVE");
        String state = notAccusedYet ? UnavailableMember.UNREACHABLE : states.get(member);
        return reason(member)
                .map(reason -> new UnavailableMember(
                        member,
                        state,
                        seen.report(member).isPresent(),
                        reason,
                        noticed.getOrDefault(member, now.toString())));
    }

    private Optional<String> reason(String member) {
        if (absent.containsKey(member)) {
            return Optional.of(absent.get(member));
        }
        if (silent.contains(member) && seen.replies().get(member) instanceof AgentReply.Silent reply) {
            return Optional.of("its pod is ready, but the operator cannot reach its agent: " + reply.reason());
        }
        if (!ACCUSED.contains(states.get(member))) {
            return Optional.empty();
        }
        return Optional.of(
                seen.report(member).isPresent()
                        ? "its agent answers the operator, but the other members do not hear it"
                        : "the other members do not hear it");
    }
}
