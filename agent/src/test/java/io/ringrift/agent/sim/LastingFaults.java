package io.ringrift.agent.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig.KnownState;
import io.ringrift.agent.sim.Simulation.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A simulated cluster with faults that nobody mends, and an operator that keeps the generation above the epochs. */
final class LastingFaults {
    static final int VOTERS = 3;

    /** It covers a lease, the delay of a fallback, an abstention after a restart, and several elections. */
    private static final Duration RECOVERY = Duration.ofSeconds(45);

    private static final Duration STEADY = Duration.ofSeconds(12);
    private static final Duration NOTICE = Duration.ofSeconds(2);
    private static final Duration OPERATOR_POLL = Duration.ofMillis(500);
    private static final long EPOCHS_PER_GENERATION = 1_000_000;

    final Simulation simulation;

    private final Safety safety;
    private final List<Node> reachable;
    private final List<String> history = new ArrayList<>();
    private final Document[] documents;
    private Document wanted;
    private List<Runnable> copies = List.of();
    private long highestActed;

    private record Document(int stage, long generation, long fenceFloor) {}

    /** Starts all members at that stage, and waits for their leader. */
    LastingFaults(long seed, int size, int stage) {
        simulation = new Simulation(seed, size);
        safety = new Safety(simulation, true);
        reachable = new ArrayList<>(simulation.nodes);
        documents = new Document[size];
        simulation.settings = (node, config) -> Stages.at(documents[node.index].stage(), config)
                .generation(documents[node.index].generation())
                .known(new KnownState(
                        Optional.empty(), Optional.empty(), Optional.empty(), documents[node.index].fenceFloor()));
        simulation.check = node -> {
            safety.check(node);
            highestActed = Math.max(highestActed, node.acts());
        };
        publish(new Document(stage, 1, 0));
        simulation.nodes.forEach(node -> simulation.start(node, false));
        watchEpochs();
        note(size + " members at stage " + stage);
        check();
    }

    Node node(int index) {
        return simulation.nodes.get(index);
    }

    Optional<Node> leader() {
        return reachable.stream().filter(node -> node.acts() > 0).findFirst();
    }

    void setStage(int stage) {
        note("stage " + stage);
        publish(new Document(stage, wanted.generation() + 1, wanted.fenceFloor()));
    }

    void setFenceFloor(long floor) {
        note("fence floor " + floor);
        publish(new Document(wanted.stage(), wanted.generation() + 1, floor));
    }

    void refusePromises(Node node) {
        note(node.id + " stores no promise");
        node.diskRefuses = true;
    }

    void fill(Node node) {
        note(node.id + " is full");
        simulation.raft.fill(node);
    }

    void elect(Node node) {
        note(node.id + " stands in Raft");
        simulation.raft.stand(node);
    }

    void restart(Node node) {
        if (node.runs()) {
            note(node.id + " restarts");
            stop(node);
            simulation.runFor(Duration.ofMillis(simulation.random.nextInt(3_000)));
            simulation.start(node, true);
        }
    }

    /** From now on these hear only each other. The operator does not reach them either. */
    void cutOff(List<Node> nodes) {
        note(nodes.stream().map(node -> node.id).toList() + " are cut off");
        reachable.removeAll(nodes);
        for (Node inside : nodes) {
            for (Node outside : reachable) {
                simulation.cut[inside.index][outside.index] = true;
                simulation.cut[outside.index][inside.index] = true;
            }
        }
        // Until Raft's leader notices, it would continue by Bully without a margin. guarantees.md states that limit.
        simulation.runFor(NOTICE);
    }

    void lose(Node node) {
        note(node.id + " is lost");
        reachable.remove(node);
        stop(node);
    }

    void copyVolumes() {
        note("volumes are copied");
        copies = simulation.nodes.stream().map(simulation::copyVolume).toList();
    }

    void restoreVolumes() {
        note("volumes are restored");
        reachable.forEach(this::stop);
        copies.forEach(Runnable::run);
        for (Node node : reachable) {
            simulation.runFor(Duration.ofMillis(simulation.random.nextInt(4_000)));
            simulation.start(node, true);
        }
    }

    /** If a healthy majority exists, somebody leads steadily, and no higher epoch has ever acted. */
    void check() {
        if (!hasHealthyMajority()) {
            simulation.runFor(STEADY);
            return;
        }
        Duration end = simulation.now().plus(RECOVERY);
        long epoch;
        do {
            assertThat(simulation.now()).as(() -> "nobody leads: " + this).isLessThan(end);
            epoch = epoch();
            simulation.runFor(epoch == 0 ? OPERATOR_POLL : STEADY);
        } while (epoch == 0 || epoch != epoch());
        assertThat(epoch).as(() -> "the epoch fell: " + this).isGreaterThanOrEqualTo(highestActed);
    }

    /** The leader's epoch, or 0. */
    long epoch() {
        return leader().map(Node::acts).orElse(0L);
    }

    private boolean hasHealthyMajority() {
        List<Node> healthy =
                reachable.stream().filter(node -> !node.diskRefuses).toList();
        long voters = healthy.stream()
                .filter(node -> node.index < VOTERS && !simulation.raft.isFull(node))
                .count();
        return 2 * healthy.size() > simulation.nodes.size() && (wanted.stage() < 4 || 2 * voters > VOTERS);
    }

    private void stop(Node node) {
        simulation.crash(node);
        // Its disk may lack epochs that it has followed.
        safety.forget(node);
    }

    private void watchEpochs() {
        long seen = reachable.stream()
                .filter(Node::runs)
                .mapToLong(node -> node.leadership().epoch())
                .max()
                .orElse(0);
        long above = Math.ceilDiv(seen, EPOCHS_PER_GENERATION) + 1;
        if (above > wanted.generation()) {
            publish(new Document(wanted.stage(), above, wanted.fenceFloor()));
        }
        simulation.after(OPERATOR_POLL, this::watchEpochs);
    }

    private void publish(Document document) {
        wanted = document;
        for (Node node : reachable) {
            documents[node.index] = document;
            simulation.input(
                    node, Duration.ofMillis(simulation.random.nextInt(300)), () -> simulation.reconfigure(node));
        }
    }

    private void note(String step) {
        safety.beforeFault();
        history.add(simulation.now().toSeconds() + " s: " + step);
    }

    @Override
    public String toString() {
        return "seed " + simulation.seed + " " + history + "\n" + simulation.raft;
    }
}
