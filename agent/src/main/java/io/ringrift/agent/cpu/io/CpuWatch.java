package io.ringrift.agent.cpu.io;

import io.ringrift.agent.cpu.CpuUse;
import io.ringrift.agent.cpu.ShortageDetector;
import io.ringrift.agent.cpu.Slowdown;
import io.vertx.core.Vertx;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Follows the throttling of this process, and logs a shortage of CPU that lasts. Thread-safe. */
public final class CpuWatch implements Slowdown {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** Under any limit, a start is short of CPU for a while. */
    private static final Duration WORTH_A_WARNING = Duration.ofSeconds(30);

    private final System.Logger log = System.getLogger(CpuWatch.class.getName());
    private final ShortageDetector detector = new ShortageDetector();
    private final long startNanos = System.nanoTime();
    private volatile Optional<CpuUse> latest = Optional.empty();
    private boolean warned;

    /** Reads the counters now, and then regularly until Vert.x is closed. */
    public void start(Vertx vertx) {
        ControlGroup.find(Path.of("/")).ifPresent(group -> {
            read(group);
            vertx.setPeriodic(INTERVAL.toMillis(), due -> read(group));
        });
    }

    /** Empty without a CPU limit. */
    public Optional<CpuUse> use() {
        return latest;
    }

    @Override
    public Duration timeFor(Duration cpuTime) {
        Optional<CpuUse> use = latest;
        return use.isPresent() ? use.get().timeFor(cpuTime) : Duration.ZERO;
    }

    private synchronized void read(ControlGroup group) {
        latest = detector.observe(group.read(), Duration.ofNanos(System.nanoTime() - startNanos));
        boolean lasts = latest.flatMap(CpuUse::shortFor).orElse(Duration.ZERO).compareTo(WORTH_A_WARNING) >= 0;
        if (lasts && !warned) {
            log.log(
                    Level.WARNING,
                    "[Agent] Short of CPU: the limit of {0}m throttles this agent most of the time, so its timeouts are"
                            + " longer. Raise or remove the limit (spec.agent.resources.limits.cpu)",
                    Long.toString(latest.orElseThrow().limitMillicores()));
        } else if (warned && !lasts) {
            log.log(Level.INFO, "[Agent] No longer short of CPU");
        }
        warned = lasts;
    }
}
