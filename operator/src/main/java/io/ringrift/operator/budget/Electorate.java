package io.ringrift.operator.budget;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Those whose majority makes a leader, and how they stand: what a disruption budget has to protect.
 *
 * @param electors by pod name: Raft's voters where Raft decides, else all members
 * @param absent electors that count for nothing now: without a pod, down, cut off, or not yet in Raft's group
 * @param unready electors whose agent takes part though their pod is not ready, because of the workload beside it
 * @param byNode the electors that take part, a list for each node, each in the order in which they should go
 * @param worked some elector's pod is ready, or was: before that there is no leader whom anybody followed
 * @param everybody the electors are all members
 * @param onlyCopy what they agreed on lies in volumes that go with their pods
 * @param cutOff the absent ones that Kubernetes takes for healthy, because only Raft's port or disk fails
 * @param majority how many have to stay: more than half, or what a {@link JointMajority} needs
 */
public record Electorate(
        List<String> electors,
        Set<String> absent,
        Set<String> unready,
        List<List<String>> byNode,
        boolean worked,
        boolean everybody,
        boolean onlyCopy,
        Set<String> cutOff,
        int majority) {
    public Electorate {
        electors = List.copyOf(electors);
        absent = Set.copyOf(absent);
        unready = Set.copyOf(unready);
        byNode = byNode.stream().map(List::copyOf).toList();
        cutOff = Set.copyOf(cutOff);
    }

    /** An electorate in which nobody is cut off. */
    public Electorate(
            List<String> electors,
            Set<String> absent,
            Set<String> unready,
            List<List<String>> byNode,
            boolean worked,
            boolean everybody,
            boolean onlyCopy) {
        this(electors, absent, unready, byNode, worked, everybody, onlyCopy, Set.of(), majorityOf(electors));
    }

    /** The same once that member's pod is on its way out. */
    public Electorate without(String member) {
        if (!electors.contains(member)) {
            return this;
        }
        return new Electorate(
                electors,
                Stream.concat(absent.stream(), Stream.of(member)).collect(Collectors.toSet()),
                unready.stream().filter(other -> !other.equals(member)).collect(Collectors.toSet()),
                byNode.stream()
                        .map(node -> node.stream()
                                .filter(other -> !other.equals(member))
                                .toList())
                        .toList(),
                worked,
                everybody,
                onlyCopy,
                cutOff.stream().filter(other -> !other.equals(member)).collect(Collectors.toSet()),
                majority);
    }

    static int majorityOf(List<String> electors) {
        return electors.size() / 2 + 1;
    }

    /** Whether evictions could take a majority, or the last copies of the state. */
    boolean needsBudget() {
        boolean canElect = running().size() >= majority && worked;
        return electors.size() >= 3 && !present().isEmpty() && (canElect || onlyCopy);
    }

    /** Those that take part now, in the order of the electors. */
    List<String> present() {
        return electors.stream().filter(elector -> !absent.contains(elector)).toList();
    }

    /** Those that run, whether or not they are cut off. */
    List<String> running() {
        return electors.stream()
                .filter(elector -> !absent.contains(elector) || cutOff.contains(elector))
                .toList();
    }

    /** Whether no majority has all its links. A leader may still hold one together, so no voter can be spared. */
    boolean needsCutOff() {
        return !cutOff.isEmpty() && spare() < 0;
    }

    /** How many of those that take part may go. */
    int spare() {
        return present().size() - majority();
    }

    /** Those that have to wait if their node is drained, because others on it use up what can be spared. */
    List<String> beyondOneDrain() {
        int spare = Math.max(0, spare());
        return byNode.stream().flatMap(node -> node.stream().skip(spare)).toList();
    }
}
