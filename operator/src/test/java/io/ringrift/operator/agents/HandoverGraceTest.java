package io.ringrift.operator.agents;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.Reports;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HandoverGraceTest {
    private static final AgentReport BY_BULLY =
            Reports.healthy("demo-0", 1, "demo-2", 5).withSource(Optional.of("bully"));
    private static final AgentReport BY_RAFT = BY_BULLY.withSource(Optional.of("raft"));
    private static final AgentReport LEADERLESS = Reports.healthy("demo-0", 1, null, 6);

    private final HandoverGrace grace = new HandoverGrace();

    @Test
    void eachSwitchOfTheProtocolMayBeLeaderlessForAMoment() {
        assertThat(grace.defers(BY_BULLY, LEADERLESS, "hybrid", ofMillis(0))).isTrue();
        assertThat(grace.defers(BY_BULLY, BY_RAFT, "hybrid", ofMillis(300))).isFalse();
        assertThat(grace.defers(BY_RAFT, LEADERLESS, "bully", ofSeconds(5))).isTrue();
        assertThat(grace.defers(BY_RAFT, LEADERLESS, "bully", ofMillis(6_500))).isFalse();
    }

    @Test
    void anyOtherLossOfTheLeaderCountsAtOnce() {
        assertThat(grace.defers(BY_BULLY, LEADERLESS, "bully", ofMillis(0))).isFalse();
        assertThat(grace.defers(BY_RAFT, LEADERLESS, "hybrid", ofMillis(0))).isFalse();
    }
}
