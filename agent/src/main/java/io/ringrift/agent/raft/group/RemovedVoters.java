package io.ringrift.agent.raft.group;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Which kinds of entry the voters read that left the group a moment ago. A voter without a volume leaves whenever its
 * pod is deleted, and may return in the same version. The log must not move on to a newer kind in between.
 */
public record RemovedVoters(Map<String, Removal> byNode) {
    public static final RemovedVoters NONE = new RemovedVoters(Map.of());

    /** Longer than a pod needs to be replaced. A voter that was removed for good delays new features by this much. */
    static final Duration REMEMBERED = Duration.ofMinutes(10);

    public record Removal(int newestEntry, Duration at) {
        boolean isRecent(Duration now) {
            return now.minus(at).compareTo(REMEMBERED) < 0;
        }
    }

    public RemovedVoters with(String node, int newestEntry, Duration now) {
        Map<String, Removal> next = new HashMap<>(byNode);
        next.values().removeIf(removal -> !removal.isRecent(now));
        next.put(node, new Removal(newestEntry, now));
        return new RemovedVoters(Map.copyOf(next));
    }

    /** The highest kind that all of them read. A node that votes again speaks for itself. */
    public int newestEntry(Predicate<String> isVoter, Duration now) {
        return byNode.entrySet().stream()
                .filter(node -> !isVoter.test(node.getKey()) && node.getValue().isRecent(now))
                .mapToInt(node -> node.getValue().newestEntry())
                .min()
                .orElse(Integer.MAX_VALUE);
    }
}
