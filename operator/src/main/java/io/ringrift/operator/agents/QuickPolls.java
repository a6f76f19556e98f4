package io.ringrift.operator.agents;

import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.agents.PollRounds.Agent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Extra polls for clusters whose gates wait for a step to take effect, because no event says when it has. All clusters
 * share one budget. Pure; not thread-safe.
 */
final class QuickPolls {
    private static final Duration ROUND = Duration.ofMillis(150);
    private static final int AGENTS_PER_ROUND = 5;

    /** A step that takes longer has a problem, which more requests do not solve. */
    private static final Duration LONGEST = Duration.ofSeconds(10);

    private final Map<ResourceID, Duration> deadlines = new HashMap<>();
    private final Deque<Agent> queue = new ArrayDeque<>();
    private Duration nextRound = Duration.ZERO;

    /** Does nothing if the cluster has been waiting since an earlier call. */
    void begin(ResourceID cluster, Set<String> members, Duration now) {
        if (deadlines.putIfAbsent(cluster, now.plus(LONGEST)) == null) {
            members.forEach(member -> queue.add(new Agent(cluster, member)));
        }
    }

    void end(ResourceID cluster) {
        if (deadlines.remove(cluster) != null) {
            queue.removeIf(agent -> agent.cluster().equals(cluster));
        }
    }

    /** The agents to ask now. */
    List<Agent> next(Duration now) {
        if (now.compareTo(nextRound) < 0) {
            return List.of();
        }
        nextRound = now.plus(ROUND);
        List<Agent> due = new ArrayList<>();
        while (due.size() < AGENTS_PER_ROUND && !queue.isEmpty()) {
            Agent agent = queue.remove();
            if (now.compareTo(deadlines.get(agent.cluster())) < 0) {
                due.add(agent);
            }
        }
        queue.addAll(due);
        return due;
    }
}
