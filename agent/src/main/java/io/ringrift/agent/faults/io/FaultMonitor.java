package io.ringrift.agent.faults.io;

import io.micrometer.core.instrument.Tags;
import io.ringrift.agent.faults.Fault;
import io.ringrift.agent.telemetry.Metrics;
import io.vertx.core.Vertx;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Collects the faults of all detectors for the status, the log and the metrics. Thread-safe. */
public final class FaultMonitor {
    private static final int MAX_FAULTS = 32;
    private static final long REFRESH_MILLIS = 1_000;

    private final System.Logger log = System.getLogger(FaultMonitor.class.getName());
    private final List<Supplier<List<Fault>>> detectors = new CopyOnWriteArrayList<>();
    private final Consumer<Fault> onBegin;
    private volatile List<Fault> current = List.of();

    public FaultMonitor(Consumer<Fault> onBegin) {
        this.onBegin = onBegin;
    }

    /** Adds a source of current faults. It must be thread-safe, and must not block. */
    public void add(Supplier<List<Fault>> detector) {
        detectors.add(detector);
    }

    public void start(Vertx vertx, Metrics metrics) {
        metrics.gauges(
                "ringrift_fault",
                "1 for each partial failure that this agent knows of.",
                () -> current.stream()
                        .map(FaultMonitor::tags)
                        .distinct()
                        .collect(Collectors.toMap(tags -> tags, tags -> 1.0)));
        refresh();
        vertx.setPeriodic(REFRESH_MILLIS, tick -> refresh());
    }

    public List<Fault> current() {
        return current;
    }

    private void refresh() {
        List<Fault> before = current;
        current = detectors.stream()
                .flatMap(detector -> detector.get().stream())
                .distinct()
                .limit(MAX_FAULTS)
                .toList();
        for (Fault fault : current) {
            if (!before.contains(fault)) {
                log.log(Level.WARNING, "[Fault] {0}", fault.message());
                onBegin.accept(fault);
            }
        }
        for (Fault fault : before) {
            if (!current.contains(fault)) {
                log.log(Level.INFO, "[Fault] Cleared: {0} of {1}", fault.kind().token(), fault.member());
            }
        }
    }

    private static Tags tags(Fault fault) {
        return Tags.of(
                "kind",
                fault.kind().token(),
                "member",
                fault.member(),
                "peer",
                fault.peer().orElse(""));
    }
}
