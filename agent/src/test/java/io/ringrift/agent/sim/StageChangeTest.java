package io.ringrift.agent.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig.BullyQuorum;
import io.ringrift.agent.coordinator.AgentEvent;
import io.ringrift.agent.coordinator.io.LogLines;
import io.ringrift.agent.election.Leadership;
import io.ringrift.agent.election.Leadership.Source;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of stage as the operator makes them. Repeat a failure with {@code -Dringrift.sim.seed=N}. */
@Tag("simulation")
class StageChangeTest {
    private static final long FIRST_SEED = Long.getLong("ringrift.seed", 0) + 1;
    private static final int SEEDS = Integer.getInteger("ringrift.sim.hybrid.seeds", 10_000) / 40;
    private static final int SHADOW = 1;
    private static final Duration ELECTION = Duration.ofSeconds(40);

    @Test
    void aChangeWithoutAFaultStopsNoFunction() {
        forEachSeed(cluster -> {
            cluster.start();
            cluster.assertUnnoticedRoundTrips();
        });
    }

    /** In the first, a new member's abstention ends while it stores an epoch. In the second, a report of Raft is late. */
    @ParameterizedTest
    @ValueSource(longs = {20_361_372, 20_461_257})
    void noOtherMemberCausesANeedlessEpoch(long seed) {
        Cluster cluster = new Cluster(seed);
        cluster.start();
        cluster.assertUnnoticedRoundTrips();
    }

    @Test
    void theSameHoldsAfterAFailover() {
        forEachSeed(cluster -> {
            cluster.start();
            Simulation.Node former = cluster.leader();
            cluster.simulation.crash(former);
            cluster.awaitLeader(Source.BULLY, ELECTION);
            cluster.simulation.start(former, true);
            cluster.simulation.runFor(Duration.ofSeconds(15));
            cluster.assertUnnoticedRoundTrips();
        });
    }

    @Test
    void aLeaderThatCannotVoteHandsOverOnce() {
        forEachSeed(cluster -> {
            cluster.start();
            cluster.simulation.transfer(cluster.leader(), "node-4");
            cluster.awaitLeader(Source.BULLY, ELECTION);
            cluster.simulation.runFor(Duration.ofSeconds(15));
            assertThat(cluster.leader().id).isEqualTo("node-4");
            cluster.events.clear();

            cluster.raiseTo(4);

            assertThat(cluster.warnings()).isEmpty();
            cluster.simulation.runFor(Duration.ofSeconds(15));
            cluster.lower();
            cluster.assertUnnoticedRoundTrips();
        });
    }

    @Test
    void aFaultInTheMiddleOfAChangeOverlapsNoFunctions() {
        forEachSeed(cluster -> {
            cluster.start();
            for (int stage : List.of(3, SHADOW, 3, 2, 3, SHADOW)) {
                cluster.disturbLeaderAfterItGets(stage);
                cluster.simulation.runFor(Duration.ofSeconds(16));
                cluster.awaitLeader(stage == 3 ? Source.RAFT : Source.BULLY, ELECTION);
                cluster.simulation.runUntil(cluster.programs::oneRuns, ELECTION);
            }
        });
    }

    @Test
    void raftsNextLeaderWaitsForBullysLeaseIfTheSwitchFails() {
        Cluster cluster = new Cluster(1);
        Simulation simulation = cluster.simulation;
        cluster.start();
        Simulation.Node leader = cluster.leader();
        cluster.change(SHADOW);
        simulation.nodes.stream().filter(node -> !node.isSelf()).forEach(node -> cluster.configure(node, 3));
        simulation.runUntil(leader.core::leadsRaft, ELECTION);
        simulation.runFor(Duration.ofSeconds(1));

        // The leader is still heard, but its entry is never committed.
        simulation.nodes.forEach(other -> simulation.cut[other.index][leader.index] = true);
        cluster.configure(leader, 3);
        simulation.runFor(Duration.ofMillis(50));
        simulation.nodes.forEach(other -> simulation.cut[leader.index][other.index] = true);
        simulation.runFor(Duration.ofSeconds(1));

        assertThat(simulation.nodes)
                .filteredOn(node -> !node.isSelf())
                .hasSize(4)
                .allSatisfy(node -> assertThat(node.stored.epoch()).isEqualTo(leader.leads()));
        simulation.runUntil(() -> cluster.leader().index != leader.index, ELECTION);
    }

    @Test
    void aPriorityOfTheUserComesBeforeAVote() {
        assertThat(electedWith(Map.of())).isEqualTo("node-2");
        assertThat(electedWith(Map.of("node-3", 1L))).isEqualTo("node-3");
        assertThat(electedWith(Map.of("node-0", -1L, "node-1", -1L, "node-2", -1L, "node-4", -1L)))
                .isEqualTo("node-3");
    }

    @Test
    void aCommitThatRaftDoesNotFollowIsReported() {
        Cluster cluster = new Cluster(1);
        cluster.start();
        cluster.simulation.nodes.subList(0, 3).stream()
                .filter(node -> !node.isSelf())
                .forEach(cluster.simulation::crash);

        cluster.change(3);
        cluster.simulation.runFor(Duration.ofSeconds(11));

        assertThat(cluster.warnings())
                .filteredOn(line -> line.contains("Raft has no active leader"))
                .hasSize(3);
    }

    private static String electedWith(Map<String, Long> priorities) {
        Cluster cluster = new Cluster(1);
        cluster.simulation.settings = (node, config) ->
                Stages.at(2, config).bully(priorities.getOrDefault(node.id, 0L), BullyQuorum.MAJORITY);
        cluster.simulation.nodes.forEach(node -> cluster.simulation.start(node, false));
        cluster.awaitLeader(Source.BULLY, ELECTION);
        return cluster.leader().id;
    }

    private static void forEachSeed(Consumer<Cluster> scenario) {
        Long only = Long.getLong("ringrift.sim.seed");
        LongStream seeds = only == null ? LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS) : LongStream.of(only);
        seeds.parallel().forEach(seed -> {
            try {
                scenario.accept(new Cluster(seed));
            } catch (RuntimeException | AssertionError failure) {
                throw new AssertionError("seed " + seed, failure);
            }
        });
    }

    /** Five members with three voters, each with a program, on a network that delays no message. */
    private static final class Cluster {
        final Simulation simulation;
        final Safety safety;
        final LeadPrograms programs;
        final List<AgentEvent> events = new ArrayList<>();
        final Map<String, Integer> stages = new HashMap<>();

        Cluster(long seed) {
            simulation = new Simulation(seed, 5);
            simulation.slowOneIn = Integer.MAX_VALUE;
            simulation.settings = (node, config) -> Stages.at(stages.getOrDefault(node.id, 2), config);
            safety = new Safety(simulation);
            simulation.check = safety::check;
            simulation.listener = events::add;
            programs = new LeadPrograms(simulation, false);
        }

        /** Pods start in any order, and some long after others. */
        void start() {
            int spread = simulation.random.nextBoolean() ? 2_000 : 30_000;
            simulation.nodes.forEach(node -> simulation.after(upTo(spread), () -> simulation.start(node, false)));
            simulation.runFor(Duration.ofMillis(spread).plusSeconds(15));
            awaitLeader(Source.BULLY, ELECTION);
            simulation.runUntil(programs::oneRuns, ELECTION);
        }

        void assertUnnoticedRoundTrips() {
            Simulation.Node leader = leader();
            int stops = programs.stops();
            assertThat(programs.oneRuns()).isTrue();
            events.clear();
            Consumer<Simulation.Node> usual = simulation.check;
            simulation.check = usual.andThen(node -> {
                assertThat(node.leadership().leader())
                        .as("%s at %s", node.id, simulation.now())
                        .contains(leader.id);
                assertThat(leader.isSelf())
                        .as("may act at %s", simulation.now())
                        .isTrue();
            });
            for (int top : List.of(4, 3, 4)) {
                raiseTo(top);
                lower();
            }
            simulation.check = usual;
            assertThat(programs.stops()).isEqualTo(stops);
            assertThat(warnings()).isEmpty();
        }

        void raiseTo(int top) {
            change(SHADOW);
            simulation.runFor(Duration.ofSeconds(simulation.random.nextBoolean() ? 3 : 12));
            for (int stage = 3; stage <= top; stage++) {
                change(stage);
                awaitLeader(Source.RAFT, Duration.ofSeconds(4));
            }
        }

        void lower() {
            change(simulation.random.nextBoolean() ? 2 : SHADOW);
            awaitLeader(Source.BULLY, Duration.ofMillis(400));
        }

        /** The stage reaches the agents in any order. */
        void change(int stage) {
            int spread = simulation.random.nextBoolean() ? 20 : 2_000;
            simulation.nodes.forEach(node -> simulation.after(upTo(spread), () -> configure(node, stage)));
            simulation.runFor(Duration.ofMillis(spread));
        }

        /** The switch takes milliseconds, so the random faults of the other simulations seldom hit it. */
        void disturbLeaderAfterItGets(int stage) {
            Simulation.Node leader = leader();
            Duration lasting = upTo(15_000);
            simulation.after(upTo(simulation.random.nextBoolean() ? 60 : 600), () -> {
                safety.beforeFault();
                if (simulation.random.nextBoolean()) {
                    simulation.freeze(leader, lasting);
                } else {
                    cutOff(leader, true);
                    simulation.after(lasting, () -> cutOff(leader, false));
                }
            });
            configure(leader, stage);
            change(stage);
        }

        private void cutOff(Simulation.Node node, boolean cut) {
            for (Simulation.Node other : simulation.nodes) {
                simulation.cut[node.index][other.index] = cut && simulation.random.nextBoolean();
                simulation.cut[other.index][node.index] = cut && simulation.random.nextInt(4) > 0;
            }
        }

        private void configure(Simulation.Node node, int stage) {
            stages.put(node.id, stage);
            simulation.whenAwake(node, () -> simulation.reconfigure(node));
        }

        void awaitLeader(Source source, Duration longest) {
            simulation.runUntil(
                    () -> {
                        List<Leadership> seen = simulation.nodes.stream()
                                .filter(Simulation.Node::runs)
                                .map(Simulation.Node::leadership)
                                .distinct()
                                .toList();
                        return seen.size() == 1
                                && seen.getFirst().source().equals(Optional.of(source))
                                && simulation.acting().size() == 1;
                    },
                    longest);
        }

        Simulation.Node leader() {
            simulation.runUntil(() -> !simulation.acting().isEmpty(), ELECTION);
            return simulation.acting().getFirst();
        }

        List<String> warnings() {
            return events.stream()
                    .map(event -> LogLines.of(event, ""))
                    .filter(line -> line.level() != System.Logger.Level.INFO)
                    .map(LogLines.Line::text)
                    .toList();
        }

        private Duration upTo(int millis) {
            return Duration.ofMillis(simulation.random.nextInt(millis));
        }
    }
}
