package io.ringrift.client;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The leader and the members that a stream has reported, from which it finds what has changed. Not thread-safe. */
final class ReportedView {
    /** A restarted agent finds its peers one by one, so a member is gone only if the list stays without it. */
    private static final Duration MISSING_FOR = Duration.ofSeconds(3);

    private static final Set<String> GONE = Set.of("FAILED", "LEFT");

    private final Map<String, Member> members = new TreeMap<>();
    private Optional<Leader> leader = Optional.empty();
    private Set<String> listed = Set.of();
    private long listedSinceNanos;

    /** Takes an agent's answers, and returns what is new in them, with the leader last. */
    List<ClusterChange> update(List<Member> list, Leader current, long nowNanos, Instant now) {
        List<ClusterChange> changes = new ArrayList<>();
        for (Member member : list) {
            Member before = members.put(member.nodeId(), member);
            if (before == null
                    || !before.state().equals(member.state())
                    || !before.address().equals(member.address())) {
                changes.add(member);
            }
        }
        Set<String> ids = list.stream().map(Member::nodeId).collect(Collectors.toSet());
        if (!ids.equals(listed)) {
            listed = ids;
            listedSinceNanos = nowNanos;
        } else if (nowNanos - listedSinceNanos >= MISSING_FOR.toNanos()) {
            members.values().stream()
                    .filter(member -> !ids.contains(member.nodeId()) && !GONE.contains(member.state()))
                    .forEach(member -> changes.add(new Member(member.nodeId(), "LEFT", member.address(), now)));
            members.keySet().retainAll(ids);
        }
        if (leader.filter(before -> before.nodeId().equals(current.nodeId()) && before.epoch() == current.epoch())
                .isEmpty()) {
            leader = Optional.of(current);
            changes.add(current);
        }
        return changes;
    }
}
