package io.ringrift.operator.budget;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the majorities of the voters and of all members with one budget, since no pod may have two.
 *
 * <p>The budget selects the voters, and just enough other members to extend a majority of the voters to one of all. With
 * three voters among nine members, it selects six pods and requires five. Any five of them include two voters. So each
 * pod can be evicted, and both majorities stay even while no operator rewrites the budget. Pure.
 */
public final class JointMajority {
    private JointMajority() {}

    /** Unready members, and then those that come first in {@code order}, are left out of the budget, so that they can go together. */
    public static Electorate of(Electorate voters, Electorate members, Comparator<String> order) {
        if (!members.needsBudget()) {
            return voters;
        }
        if (!voters.needsBudget()) {
            return members;
        }
        int needed = Math.max(
                0,
                members.majority()
                        - Math.min(voters.majority(), voters.present().size()));
        List<String> others = members.present().stream()
                .filter(member -> !voters.electors().contains(member))
                .sorted(Comparator.<String, Boolean>comparing(members.unready()::contains)
                        .thenComparing(order.reversed()))
                .limit(needed)
                .toList();
        Set<String> counted = new HashSet<>(voters.present());
        counted.addAll(others);

        Set<String> cutOff = new HashSet<>(voters.cutOff());
        if (counted.size() < members.majority()) {
            // A voter that has no part in Raft is still a member, and now the members' majority depends on it.
            voters.absent().stream().filter(members.present()::contains).forEach(cutOff::add);
        }
        return new Electorate(
                Stream.concat(voters.electors().stream(), others.stream()).toList(),
                voters.absent(),
                members.unready().stream().filter(counted::contains).collect(Collectors.toSet()),
                members.byNode().stream()
                        .map(node -> node.stream().filter(counted::contains).toList())
                        .toList(),
                voters.worked(),
                false,
                voters.onlyCopy(),
                cutOff,
                Math.max(members.majority(), voters.majority() + others.size()));
    }
}
