package io.ringrift.agent.history.programs;

import io.ringrift.agent.history.programs.WitnessEntry.Guard;
import io.ringrift.agent.history.programs.WitnessEntry.Tick;
import io.ringrift.agent.history.programs.WitnessEntry.Write;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Judges the writes under one guard. It plays a database with a fence, which accepts a write unless it has seen a higher
 * token. Pure, and not thread-safe.
 */
public final class WitnessCheck {
    /** Covers a fallback or a Bully election, and then the successor's full wait. */
    public static final Duration IDLE_LIMIT = Duration.ofSeconds(45);

    private final Guard guard;
    private final Map<String, Long> tokenOfRun = new HashMap<>();
    private final Map<Shape, Integer> runs = new EnumMap<>(Shape.class);
    private final Map<String, String> violations = new LinkedHashMap<>();
    private final EpochOwners owners = new EpochOwners();
    private Tick tick;
    private Optional<Write> last = Optional.empty();
    private Optional<Write> lastAccepted = Optional.empty();
    private Duration idleSince = Duration.ZERO;
    private Duration longestIdle = Duration.ZERO;
    private long accepted;
    private long rejected;

    /**
     * @param latest the last write that the fence has accepted
     * @param longestIdle the longest time without such a write, while one was due
     */
    public record Result(
            Map<Shape, Integer> runs,
            long accepted,
            long rejected,
            Optional<Write> latest,
            Duration longestIdle,
            List<String> violations) {}

    WitnessCheck(Guard guard) {
        this.guard = guard;
        tick = new Tick(Duration.ZERO, Set.of(guard), Set.of(), "start");
    }

    void add(WitnessEntry entry) {
        if (entry instanceof Tick next) {
            checkIdle(next);
        } else if (entry instanceof Write write && write.shape().guard() == guard) {
            check(write);
        }
    }

    Result result() {
        return new Result(
                new EnumMap<>(runs), accepted, rejected, lastAccepted, longestIdle, List.copyOf(violations.values()));
    }

    private void checkIdle(Tick next) {
        if (!tick.available().contains(guard)) {
            idleSince = next.at();
        }
        tick = next;
        Duration idle = next.at().minus(idleSince);
        if (idle.compareTo(longestIdle) > 0) {
            longestIdle = idle;
        }
        if (idle.compareTo(IDLE_LIMIT) > 0) {
            report("idle", idleSince, "no work under %s for %d s".formatted(guard, idle.toSeconds()));
        }
    }

    private void check(Write write) {
        Long firstToken = tokenOfRun.putIfAbsent(write.run(), write.token());
        boolean isNew = firstToken == null;
        if (isNew) {
            runs.merge(write.shape(), 1, Integer::sum);
        } else if (guard == Guard.LEAD ? write.token() < firstToken : write.token() != firstToken) {
            report("fence passed", write.run(), write + " began with token " + firstToken);
        }
        if (guard == Guard.LEAD) {
            owners.claim(write.node(), tokenOfRun.get(write.run()), write.token())
                    .ifPresent(contradiction -> report("fence passed", write.run(), write + ": " + contradiction));
        }
        last.filter(other -> !isNew && mustExclude(write, other))
                .ifPresent(other -> report("overlap", write.run(), write + " worked beside " + other));
        last = Optional.of(write);
        checkFence(write, lastAccepted.orElse(write), isNew);
    }

    private void checkFence(Write write, Write highest, boolean isNew) {
        if (write.token() < highest.token()) {
            rejected++;
            if (isNew && mustExclude(write, highest)) {
                report("falling token", write.run(), write + " began after " + highest);
            }
            return;
        }
        // A leader may start its function again within one epoch.
        boolean isRestart = guard == Guard.LEAD && isNew && write.node().equals(highest.node());
        if (write.token() == highest.token() && !write.run().equals(highest.run()) && !isRestart) {
            report("fence passed", write.run(), write + " shares its token with " + highest);
        }
        accepted++;
        lastAccepted = Optional.of(write);
        idleSince = tick.at();
    }

    private boolean mustExclude(Write one, Write other) {
        return tick.exclusive().contains(guard)
                && !one.run().equals(other.run())
                && !one.shape().isFenced()
                && !other.shape().isFenced();
    }

    /** Reports each kind once for each subject. */
    private void report(String kind, Object subject, String detail) {
        violations.putIfAbsent(
                kind + " " + subject,
                "%s at %d ms (%s): %s".formatted(kind, tick.at().toMillis(), tick.step(), detail));
    }
}
