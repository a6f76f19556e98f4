package io.ringrift.operator.agents;

import io.ringrift.operator.api.ConsensusMode;
import io.ringrift.operator.observation.AgentReport;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * While leadership passes between Bully and Raft as configured, an agent may name no leader for a moment. Such a report
 * counts only if it lasts, so that the status and the Events show no outage. Pure; not thread-safe.
 */
final class HandoverGrace {
    private static final Duration LONGEST = Duration.ofMillis(1_500);

    private static final String BULLY = ConsensusMode.BULLY.token();

    private final Map<String, Duration> leaderlessSince = new HashMap<>();

    /**
     * Whether to keep the known report and ask again.
     *
     * @param wantedMode the consensus mode that the agent is to run
     */
    boolean defers(AgentReport known, AgentReport report, String wantedMode, Duration now) {
        boolean switches = known.source()
                .filter(source -> source.equals(BULLY) != wantedMode.equals(BULLY))
                .isPresent();
        if (!switches || known.leader().isEmpty() || report.leader().isPresent()) {
            leaderlessSince.remove(report.nodeId());
            return false;
        }
        return now.minus(leaderlessSince.computeIfAbsent(report.nodeId(), first -> now))
                        .compareTo(LONGEST)
                < 0;
    }

    void retain(Set<String> members) {
        leaderlessSince.keySet().retainAll(members);
    }
}
