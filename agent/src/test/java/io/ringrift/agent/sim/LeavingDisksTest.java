package io.ringrift.agent.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.MembershipMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three voters, two of which are told to end within seconds, with disks that end with them. */
@Tag("simulation")
class LeavingDisksTest {
    private static final List<String> VOTERS = List.of("node-0", "node-1", "node-2");
    private static final Duration HAND_OVER = Duration.ofSeconds(2);
    private static final Duration LOOK = Duration.ofMillis(10);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 105, 199})
    void whoeverStaysHasEverything(long seed) {
        Simulation simulation = new Simulation(seed, 5);
        Random random = new Random(seed);
        simulation.check = new Safety(simulation)::check;
        simulation.settings = (node, config) ->
                config.modes(MembershipMode.HTTP, ConsensusMode.RAFT).raft(true, VOTERS, 0);
        simulation.nodes.forEach(node -> simulation.start(node, false));
        simulation.runFor(Duration.ofSeconds(40));
        RaftLog before = simulation.raft.log(simulation.acting().getFirst());

        List<Simulation.Node> voters = new ArrayList<>(simulation.nodes.subList(0, 3));
        Collections.shuffle(voters, random);
        for (Simulation.Node leaving : voters.subList(0, 2)) {
            simulation.endDisk(leaving);
            simulation.drain(leaving);
            awaitLetGo(
                    simulation, leaving, simulation.now().plus(HAND_OVER), Duration.ofMillis(random.nextInt(12_000)));
            simulation.runFor(Duration.ofMillis(3_500 + random.nextInt(2_000)));
        }
        simulation.runFor(Duration.ofSeconds(60));

        assertThat(simulation.acting()).as("%s", simulation.raft).hasSize(1);
        assertThat(simulation.raft.log(simulation.acting().getFirst()).entries())
                .as("%s", simulation.raft)
                .startsWith(before.entries().toArray(RaftLog.Entry[]::new));
        assertThat(simulation.nodes.subList(0, 3))
                .allSatisfy(node -> assertThat(
                                simulation.raft.log(node).group().orElseThrow().voters())
                        .as("%s", simulation.raft)
                        .hasSize(3));
    }

    /** As the agent does: its process ends when the others have let it go, or when it has waited for that. */
    private static void awaitLetGo(Simulation simulation, Simulation.Node leaving, Duration handedOver, Duration away) {
        simulation.after(LOOK, () -> {
            if (leaving.core.awaitsLetGo(simulation.now().minus(handedOver))) {
                awaitLetGo(simulation, leaving, handedOver, away);
                return;
            }
            simulation.crash(leaving);
            simulation.raft.wipe(leaving);
            simulation.after(away, () -> simulation.start(leaving, true));
        });
    }
}
