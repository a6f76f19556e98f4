package io.ringrift.agent.sim;

import io.ringrift.agent.handover.Candidates;
import io.ringrift.agent.handover.Handover;
import io.ringrift.agent.handover.ProgramReport;
import io.ringrift.agent.handover.Programs;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Gives each simulated agent its {@link Programs}, and does with them what the agent's ProgramService does. */
final class SimulatedHandover {
    private static final Duration TICK = Duration.ofMillis(200);
    private static final Duration HEARTBEAT = Duration.ofSeconds(2);

    private final Simulation simulation;
    private final Supplier<Duration> latency;
    private final Map<Simulation.Node, Run> runs = new HashMap<>();
    private int handovers;

    private static final class Run {
        final Programs programs = new Programs();
        final long instance;
        Duration busyUntil = Duration.ZERO;

        Run(long instance) {
            this.instance = instance;
        }
    }

    SimulatedHandover(Simulation simulation, Supplier<Duration> latency) {
        this.simulation = simulation;
        this.latency = latency;
    }

    /** A node that is left out is like an agent of 0.12.0: it neither reports its programs nor hands over. */
    void start(Simulation.Node node) {
        repeat(node, TICK, () -> tick(node));
        repeat(
                node,
                HEARTBEAT,
                () -> simulation.acting().stream()
                        .filter(leader -> leader.index != node.index)
                        .forEach(leader -> report(node, leader, () -> {})));
    }

    int handovers() {
        return handovers;
    }

    Programs at(Simulation.Node node) {
        return run(node).programs;
    }

    static void transfer(Simulation simulation, Simulation.Node leader, Simulation.Node successor) {
        if (simulation.raft.acts(leader) > 0) {
            simulation.raft.stand(successor);
        } else if (!leader.isFrozen() && leader.index != successor.index) {
            simulation.transfer(leader, successor.id);
        }
    }

    private Run run(Simulation.Node node) {
        return runs.compute(
                node, (_, run) -> run != null && run.instance == node.instance ? run : new Run(node.instance));
    }

    private void repeat(Simulation.Node node, Duration period, Runnable step) {
        simulation.after(period, () -> {
            repeat(node, period, step);
            if (node.runs() && !node.isFrozen()) {
                step.run();
            }
        });
    }

    private void tick(Simulation.Node node) {
        Run run = run(node);
        plan(node).filter(_ -> node.clock().compareTo(run.busyUntil) >= 0).ifPresent(handover -> {
            run.busyUntil = node.clock().plus(HEARTBEAT);
            Simulation.Node to = simulation.nodes.stream()
                    .filter(member -> member.id.equals(handover.to()))
                    .findFirst()
                    .orElseThrow();
            send(node, to, programs -> {
                programs.offered(handover.attempts(), to.clock());
                report(to, node, () -> confirm(node, to));
            });
        });
    }

    private void confirm(Simulation.Node leader, Simulation.Node to) {
        if (plan(leader).filter(handover -> handover.to().equals(to.id)).isPresent()) {
            handovers++;
            transfer(simulation, leader, to);
        }
    }

    private Optional<Handover> plan(Simulation.Node node) {
        return at(node).tick(Candidates.of(node.core.view(node.clock())), node.clock());
    }

    private void report(Simulation.Node from, Simulation.Node to, Runnable then) {
        ProgramReport report = at(from).report(from.clock());
        send(from, to, programs -> {
            programs.heard(from.id, report, to.clock());
            then.run();
        });
    }

    private void send(Simulation.Node from, Simulation.Node to, Consumer<Programs> arrival) {
        if (!simulation.cut[from.index][to.index]) {
            simulation.input(to, latency.get(), () -> arrival.accept(at(to)));
        }
    }
}
