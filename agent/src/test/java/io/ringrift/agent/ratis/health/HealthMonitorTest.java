package io.ringrift.agent.ratis.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.cpu.Slowdown;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.RaftTimes;
import io.ringrift.agent.state.finished.FinishedDamage;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class HealthMonitorTest {
    @Test
    void aVoterIsNotComparedDuringARestore(@TempDir Path directory) {
        var restoring = new AtomicBoolean(true);
        var monitor = new HealthMonitor(
                new PeerId("n-0", "0000000a"),
                RaftTimes.of(RaftProfile.DEFAULT),
                directory,
                Slowdown.NONE,
                restoring::get,
                () -> FinishedDamage.NONE);
        assertThat(monitor.own()).isEmpty();

        restoring.set(false);
        assertThat(monitor.own()).isPresent();
    }
}
