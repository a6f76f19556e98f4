package io.ringrift.agent.membership.swim;

import static io.ringrift.agent.membership.swim.Simulation.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("simulation")
class PoolTest {
    @ParameterizedTest
    @CsvSource({"200, 50, 6", "200, 100, 10", "4, 100, 6"})
    void preemptedMembersAreFoundSoonAndNobodyElseIsBlamed(int size, int percent, double seconds) {
        PreemptionTrial trial = PreemptionTrial.run(new Simulation(1), size, percent);

        assertThat(trial.longest()).isLessThanOrEqualTo(seconds);
        assertThat(trial.membersIsolated()).isFalse();
    }

    @Tag("long")
    @Test
    void halfOfAThousand() {
        preemptedMembersAreFoundSoonAndNobodyElseIsBlamed(1_000, 50, 6);
    }

    @Test
    void churnLeavesNothingBehind() {
        Simulation simulation = new Simulation(2);
        simulation.thorough = false;
        List<SimNode> members = simulation.established(3);
        for (int minute = 0; minute < 120; minute++) {
            SimNode pod = simulation.add("gpu-" + minute).inPool("gpu");
            pod.boot();
            pod.join(members);
            simulation.runFor(30 * SECOND);
            assertThat(members.getFirst().core().members())
                    .anyMatch(member -> member.nodeId().equals(pod.nodeId())
                            && member.pool().isPresent());
            if (minute % 2 == 0) {
                pod.leave();
                simulation.runFor(SECOND);
            }
            pod.crash();
            simulation.runFor(30 * SECOND);
            assertThat(simulation.agreed()).isTrue();
        }

        assertThat(members)
                .allSatisfy(member -> assertThat(member.core().table().size()).isLessThanOrEqualTo(2 + 22));
    }
}
