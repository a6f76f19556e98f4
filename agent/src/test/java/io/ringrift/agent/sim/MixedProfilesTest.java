package io.ringrift.agent.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.MembershipMode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader that is cut off never acts beside its successor, whichever profiles the voters run. */
@Tag("simulation")
class MixedProfilesTest {
    private static final long FIRST_SEED = Long.getLong("ringrift.seed", 0) + 1;
    private static final int SEEDS = Integer.getInteger("ringrift.sim.profiles.seeds", 30);
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Map<Simulation.Node, RaftProfile> profiles = new HashMap<>();
    private Simulation simulation;

    @Test
    void defaultFollowersWaitForTheLeaseOfAPatientLeader() {
        seeds().forEach(seed -> {
            start(seed, RaftProfile.PATIENT);
            for (Simulation.Node follower : followers()) {
                change(follower, RaftProfile.DEFAULT);
                simulation.runFor(Duration.ofSeconds(2));
            }
            failOver();
        });
    }

    @Test
    void followersThatRestartWithAShorterLeaseWaitForTheOneTheySupported() {
        seeds().forEach(seed -> {
            start(seed, RaftProfile.PATIENT);
            followers().forEach(follower -> change(follower, RaftProfile.DEFAULT));
            failOver();
        });
    }

    @Test
    void profilesMayChangeAtAnyMoment() {
        seeds().forEach(seed -> {
            start(seed, RaftProfile.DEFAULT);
            for (int round = 0; round < 8; round++) {
                change(any(simulation.nodes), any(List.of(RaftProfile.values())));
                simulation.runFor(Duration.ofMillis(simulation.random.nextInt(1_500)));
                failOver();
            }
        });
    }

    private static LongStream seeds() {
        return LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS);
    }

    private void start(long seed, RaftProfile profile) {
        simulation = new Simulation(seed, seed % 4 == 0 ? 5 : 3);
        simulation.check = new Safety(simulation)::check;
        profiles.clear();
        List<String> voters = simulation.nodes.stream().map(node -> node.id).toList();
        simulation.settings = (node, config) -> config.modes(MembershipMode.HTTP, ConsensusMode.RAFT)
                .raft(true, voters, 0)
                .profile(profiles.getOrDefault(node, profile));
        simulation.nodes.forEach(node -> simulation.start(node, false));
        simulation.runFor(Duration.ofSeconds(15));
    }

    private void change(Simulation.Node node, RaftProfile profile) {
        profiles.put(node, profile);
        simulation.reconfigure(node);
    }

    /** Cuts the leader off until another one acts. Half of the elections are forced, as by a broken connection. */
    private void failOver() {
        Simulation.Node former = leader();
        cut(former, true);
        if (simulation.random.nextBoolean()) {
            simulation.raft.stand(any(followers()));
        }
        simulation.runUntil(() -> simulation.acting().stream().anyMatch(node -> node != former), LIMIT);
        assertThat(former.acts()).as("seed %d", simulation.seed).isZero();
        cut(former, false);
    }

    private void cut(Simulation.Node node, boolean cut) {
        for (Simulation.Node other : simulation.nodes) {
            simulation.cut[node.index][other.index] = cut;
            simulation.cut[other.index][node.index] = cut;
        }
    }

    private Simulation.Node leader() {
        simulation.runUntil(() -> !simulation.acting().isEmpty(), LIMIT);
        return simulation.acting().getFirst();
    }

    private List<Simulation.Node> followers() {
        Simulation.Node leader = leader();
        return simulation.nodes.stream().filter(node -> node != leader).toList();
    }

    private <T> T any(List<T> choices) {
        return choices.get(simulation.random.nextInt(choices.size()));
    }
}
