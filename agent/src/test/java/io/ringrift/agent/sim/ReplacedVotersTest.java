package io.ringrift.agent.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.MembershipMode;
import io.ringrift.agent.coordinator.AgentView.RaftPeer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Other voters are named while no peer runs that could change the group. */
@Tag("simulation")
class ReplacedVotersTest {
    private static final List<String> FORMER = List.of("node-0", "node-1", "node-2");
    private static final List<String> ALL_OTHERS = List.of("node-3", "node-4", "node-5");
    private static final Duration LONG = Duration.ofSeconds(60);

    private Simulation simulation;
    private String group;

    @ParameterizedTest
    @CsvSource({
        "1, node-0 node-3 node-4", "2, node-2 node-4 node-5", "3, node-3 node-4 node-5", "4, node-3 node-4 node-5",
        "5, node-0", "6, node-5", "7, node-0 node-1 node-2 node-3 node-4", "8, node-1 node-2 node-3 node-4 node-5"
    })
    void agentsThatAreStartedAgainGoOnFromTheFormerVotersLog(long seed, String voters) {
        found(seed);
        simulation.nodes.forEach(simulation::crash);
        List<String> wanted = List.of(voters.split(" "));
        vote(wanted);
        simulation.nodes.forEach(
                node -> simulation.after(Duration.ofMillis(700L * node.index), () -> simulation.start(node, false)));
        simulation.runFor(LONG);
        theGroupGoesOnWith(wanted);
    }

    /** On a busy machine, or where pods are replaced in turn. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void theNewVotersWaitForThoseThatStartMuchLater(long seed) {
        found(seed);
        simulation.nodes.forEach(simulation::crash);
        vote(ALL_OTHERS);
        simulation.nodes.subList(3, 6).forEach(node -> simulation.start(node, false));
        simulation.runFor(Duration.ofSeconds(50));
        simulation.nodes.subList(0, 3).forEach(node -> simulation.start(node, false));
        simulation.runFor(LONG);
        theGroupGoesOnWith(ALL_OTHERS);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void soDoAgentsWhoseRaftWasOff(long seed) {
        found(seed);
        simulation.settings = (node, config) -> config.raft(false, FORMER, 0);
        simulation.nodes.forEach(simulation::reconfigure);
        simulation.runFor(LONG);
        if (seed % 2 == 0) {
            simulation.nodes.forEach(simulation::crash);
            simulation.nodes.forEach(node -> simulation.start(node, false));
            simulation.runFor(LONG);
        }
        vote(ALL_OTHERS);
        // The new voters hear of Raft long before those that hold its log.
        simulation.nodes.subList(3, 6).forEach(simulation::reconfigure);
        simulation.runFor(LONG);
        assertThat(acting()).as("%s", simulation.raft).isEmpty();
        assertThat(simulation.nodes.get(4).core.view(simulation.now()).raft().message())
                .hasValueSatisfying(why -> assertThat(why).contains("node-0, node-1, node-2", "enable it"));

        simulation.nodes.forEach(simulation::reconfigure);
        simulation.runFor(LONG);
        theGroupGoesOnWith(ALL_OTHERS);
    }

    @Test
    void whoWasLetGoAndVotedAgainIsNeededLikeAnyFormerVoter() {
        found(3);
        for (List<String> voters : List.of(ALL_OTHERS, FORMER)) {
            vote(voters);
            simulation.nodes.forEach(simulation::reconfigure);
            simulation.runFor(LONG);
        }
        simulation.settings = (node, config) -> config.raft(false, FORMER, 0);
        simulation.nodes.forEach(simulation::reconfigure);
        simulation.runFor(Duration.ofSeconds(20));

        List<String> wanted = List.of("node-2", "node-3", "node-4");
        vote(wanted);
        simulation.nodes.forEach(simulation::reconfigure);
        simulation.runFor(LONG);
        theGroupGoesOnWith(wanted);
    }

    /** Some disks hold logs that end long ago, and name each other. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void noLogIsTakenForTheNewestHoweverOftenTheyChange(long seed) {
        found(seed);
        var random = new SplittableRandom(seed);
        for (int round = 0; round < 6; round++) {
            List<String> shuffled = new ArrayList<>(
                    simulation.nodes.stream().map(node -> node.id).toList());
            Collections.shuffle(shuffled, new Random(random.nextLong()));
            List<String> wanted = List.copyOf(shuffled.subList(0, 1 + 2 * random.nextInt(3)));
            vote(wanted);
            if (random.nextInt(3) == 0) {
                simulation.nodes.forEach(simulation::reconfigure);
            } else {
                simulation.nodes.forEach(simulation::crash);
                simulation.nodes.forEach(node -> simulation.after(
                        Duration.ofMillis(random.nextInt(8_000)), () -> simulation.start(node, false)));
            }
            simulation.runFor(Duration.ofSeconds(90));
            theGroupGoesOnWith(wanted);
        }
    }

    /** One that was let go long ago has an old log, and nobody needs it. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void whoWasLetGoRunsNoPeerAfterARestart(long seed) {
        found(seed);
        List<String> wanted = List.of("node-1", "node-2", "node-3");
        vote(wanted);
        simulation.nodes.forEach(simulation::reconfigure);
        simulation.runFor(LONG);
        theGroupGoesOnWith(wanted);

        simulation.nodes.forEach(simulation::crash);
        simulation.nodes.forEach(node -> simulation.start(node, false));
        simulation.runFor(LONG);
        theGroupGoesOnWith(wanted);
    }

    /** Its log is all that is left, and only a person knows whether it matters. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whoWasLetGoHoldsTheNewestLogOnceAllVotersAreLost(boolean restarted) {
        found(1);
        List<String> wanted = List.of("node-3", "node-4", "node-5");
        vote(wanted);
        simulation.nodes.forEach(simulation::reconfigure);
        simulation.runFor(LONG);
        theGroupGoesOnWith(wanted);

        simulation.nodes.stream()
                .filter(node -> restarted || wanted.contains(node.id))
                .forEach(node -> {
                    simulation.crash(node);
                    if (wanted.contains(node.id)) {
                        simulation.raft.wipe(node);
                    }
                    simulation.start(node, false);
                });
        simulation.runFor(LONG);
        assertThat(acting()).as("%s", simulation.raft).isEmpty();
        assertThat(simulation.nodes.subList(3, 6))
                .allMatch(node -> node.core.view(simulation.now()).raft().dataLost());

        simulation.settings = (node, config) ->
                config.modes(MembershipMode.HTTP, ConsensusMode.RAFT).raft(true, wanted, 1);
        simulation.nodes.forEach(simulation::reconfigure);
        simulation.runFor(LONG);
        assertThat(acting()).as("%s", simulation.raft).hasSize(1).isSubsetOf(wanted);
    }

    /** The recovery generation is raised with the voters, because most of the former ones are lost. */
    @Test
    void aRecoveryAsksWhoeverHoldsALog() {
        found(1);
        simulation.nodes.forEach(simulation::crash);
        simulation.raft.wipe(simulation.nodes.get(0));
        simulation.raft.wipe(simulation.nodes.get(1));
        long epoch = simulation
                .raft
                .log(simulation.nodes.get(2))
                .applied(simulation.raft.log(simulation.nodes.get(2)).size())
                .epoch();
        simulation.settings = (node, config) ->
                config.modes(MembershipMode.HTTP, ConsensusMode.RAFT).raft(true, ALL_OTHERS, 1);
        simulation.nodes.forEach(node -> simulation.start(node, false));
        simulation.runFor(LONG);
        assertThat(acting()).as("%s", simulation.raft).hasSize(1).isSubsetOf(ALL_OTHERS);
        assertThat(simulation
                        .nodes
                        .get(3)
                        .core
                        .view(simulation.now())
                        .raft()
                        .peer()
                        .orElseThrow()
                        .recovered())
                .as("%s", simulation.raft)
                .isPresent();
        assertThat(epoch).isPositive();
    }

    /** Nobody waits for ever for members that may not exist, so this can come about; but the two logs must not meet. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void ofTwoGroupsThatKnewNothingOfEachOtherEachKeepsItsLog(long seed) {
        found(seed);
        simulation.nodes.subList(0, 3).forEach(simulation::crash);
        simulation.nodes.subList(3, 6).forEach(node -> {
            simulation.crash(node);
            simulation.raft.wipe(node);
        });
        vote(ALL_OTHERS);
        simulation.nodes.subList(3, 6).forEach(node -> simulation.start(node, false));
        simulation.runFor(LONG.multipliedBy(2));
        assertThat(acting()).hasSize(1);
        String former = group;
        group = groups().getFirst();
        assertThat(group).isNotEqualTo(former);

        List<String> both = List.of("node-0", "node-3", "node-4");
        vote(both);
        simulation.nodes.subList(3, 6).forEach(simulation::reconfigure);
        simulation.nodes.subList(0, 3).forEach(node -> simulation.start(node, false));
        simulation.runFor(LONG);
        assertThat(acting()).as("%s", simulation.raft).hasSize(1).isSubsetOf(ALL_OTHERS);
        assertThat(simulation.nodes.get(0).core.view(simulation.now()).raft().message())
                .hasValueSatisfying(
                        why -> assertThat(why).contains("another Raft group", "move RINGRIFT_DATA_DIR/raft away"));

        simulation.crash(simulation.nodes.get(0));
        simulation.raft.wipe(simulation.nodes.get(0));
        simulation.start(simulation.nodes.get(0), false);
        simulation.runFor(LONG);
        theGroupGoesOnWith(both);
    }

    private void found(long seed) {
        simulation = new Simulation(seed, 6);
        simulation.check = new Safety(simulation)::check;
        vote(FORMER);
        simulation.nodes.forEach(node -> simulation.start(node, false));
        simulation.runFor(LONG);
        assertThat(groups()).hasSize(1);
        group = groups().getFirst();
    }

    private void vote(List<String> voters) {
        simulation.settings = (node, config) ->
                config.modes(MembershipMode.HTTP, ConsensusMode.RAFT).raft(true, voters, 0);
    }

    private void theGroupGoesOnWith(List<String> voters) {
        assertThat(acting()).as("%s", simulation.raft).hasSize(1).isSubsetOf(voters);
        for (Simulation.Node node : simulation.nodes) {
            var raft = node.core.view(simulation.now()).raft();
            RaftPeer peer = raft.peer().orElseThrow();
            if (voters.contains(node.id)) {
                assertThat(raft.message())
                        .as("%s of %s", node.id, simulation.raft)
                        .isEmpty();
                assertThat(peer.group()).as("%s", simulation.raft).contains(group);
                assertThat(peer.voters()).as("%s", simulation.raft).containsExactlyInAnyOrderElementsOf(voters);
            } else {
                assertThat(peer.role().name())
                        .as("%s of %s", node.id, simulation.raft)
                        .isEqualTo("NONE");
            }
        }
    }

    private List<String> acting() {
        return simulation.acting().stream().map(node -> node.id).toList();
    }

    private List<String> groups() {
        return simulation.nodes.stream()
                .filter(Simulation.Node::runs)
                .flatMap(node -> node.core.view(simulation.now()).raft().peer().stream())
                .flatMap(peer -> peer.group().stream())
                .distinct()
                .toList();
    }
}
