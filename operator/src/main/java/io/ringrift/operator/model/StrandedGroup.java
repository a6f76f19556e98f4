package io.ringrift.operator.model;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A Raft group that cannot elect, because half of its voters or more take no part.
 *
 * @param voters as the logs name them
 * @param missing those that take no part
 */
public record StrandedGroup(List<String> voters, List<String> missing) {

    /** @param groups the voters that each peer reports, while none has a leader */
    public static Optional<StrandedGroup> find(Stream<Set<String>> groups, Collection<String> takingPart) {
        List<String> voters = groups.filter(group -> !hasMajority(group, takingPart))
                .flatMap(Set::stream)
                .distinct()
                .sorted()
                .toList();
        List<String> missing =
                voters.stream().filter(voter -> !takingPart.contains(voter)).toList();
        return missing.isEmpty() ? Optional.empty() : Optional.of(new StrandedGroup(voters, missing));
    }

    public static boolean hasMajority(Collection<String> group, Collection<String> takingPart) {
        return 2 * group.stream().filter(takingPart::contains).count() > group.size();
    }

    /** Names the pods that a scale-in has removed, and the way out, as a clause. */
    public String advice(boolean foreignWorkload) {
        int replicas = Ordinals.replicasFor(missing);
        return "Raft's group is on the disks of " + String.join(", ", voters) + ", and has no majority without "
                + String.join(", ", missing) + ": "
                + (foreignWorkload
                        ? "scale the StatefulSet to " + replicas + " replicas until the voters have changed"
                        : "the operator brings these pods back until the voters have changed, as spec.replicas: "
                                + replicas + " would");
    }
}
