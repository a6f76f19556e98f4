package io.ringrift.agent.history;

import io.ringrift.agent.history.programs.Container;
import io.ringrift.agent.history.programs.Launcher;
import io.ringrift.agent.history.programs.Witness;
import io.ringrift.agent.history.programs.WitnessCheck;
import io.ringrift.agent.history.programs.WitnessEntry.Guard;
import io.ringrift.agent.history.programs.WitnessEntry.Tick;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Keeps a program for each guard running beside each agent, and tells the witness what is promised at each moment. */
final class ProgramPods implements AutoCloseable {
    private final HistoryCluster cluster;
    private final Witness witness;
    private final Map<Guard, Map<String, Container>> containers = new EnumMap<>(Guard.class);
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService background = Executors.newScheduledThreadPool(3);
    private final long start = System.nanoTime();
    private String step = "start";
    private boolean isFaulty = true;
    private Set<Guard> paused = Set.of();

    ProgramPods(HistoryCluster cluster, Namespaces networks, Launcher launcher, Witness witness) {
        this.cluster = cluster;
        this.witness = witness;
        for (Guard guard : Guard.values()) {
            containers.put(guard, new HashMap<>());
            for (int i = 0; i < cluster.agents().size(); i++) {
                String node = cluster.agents().get(i).nodeId();
                containers.get(guard).put(node, new Container(launcher, node, networks.within(i), violations::add));
            }
        }
        repeat(this::tick);
        repeat(cluster::push);
        repeat(() -> all().forEach(Container::restartIfExited));
    }

    Container container(Guard guard, String node) {
        return containers.get(guard).get(node);
    }

    WitnessCheck.Result seen(Guard guard) {
        return witness.result(guard);
    }

    void report(String violation) {
        violations.add(violation);
    }

    List<String> violations() {
        return List.copyOf(violations);
    }

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /** @param pausing the guards whose program is paused, after which only the fence protects */
    synchronized void beginFault(String name, Guard... pausing) {
        int found = violations.size()
                + seen(Guard.LEAD).violations().size()
                + seen(Guard.LOCK).violations().size();
        System.out.printf("%5d s, %d violations, stage %d: %s%n", elapsed().toSeconds(), found, cluster.stage(), name);
        step = name;
        isFaulty = true;
        paused = Set.of(pausing);
        tick();
    }

    synchronized void endFault() {
        isFaulty = false;
        paused = Set.of();
        tick();
    }

    /** The guards that the present stage offers. */
    Set<Guard> offered() {
        return cluster.stage() > 2 ? EnumSet.allOf(Guard.class) : Set.of(Guard.LEAD);
    }

    private synchronized void tick() {
        Set<Guard> exclusive = cluster.mayBeTwo() ? EnumSet.of(Guard.LOCK) : EnumSet.allOf(Guard.class);
        exclusive.removeAll(paused);
        witness.add(new Tick(elapsed(), exclusive, isFaulty ? Set.of() : offered(), step));
    }

    private List<Container> all() {
        return containers.values().stream()
                .flatMap(byNode -> byNode.values().stream())
                .toList();
    }

    private void repeat(Runnable action) {
        Runnable reporting = () -> {
            try {
                action.run();
            } catch (RuntimeException failure) {
                violations.add("the history itself failed: " + failure);
                throw failure;
            }
        };
        var _ = background.scheduleWithFixedDelay(reporting, 0, 200, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        background.close();
        all().forEach(Container::close);
    }
}
