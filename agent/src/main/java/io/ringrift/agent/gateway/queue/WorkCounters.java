package io.ringrift.agent.gateway.queue;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.timeline.Attempt;
import io.ringrift.agent.state.work.WorkObserver;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Counts attempts and their times by work type. It hears only of the entries that this node proposed as leader, so
 * neither a replay of the log nor a change of leader counts anything twice. Thread-safe.
 */
final class WorkCounters implements WorkObserver {
    private static final List<String> OUTCOMES =
            List.of("completed", "failed", "timed_out", "lost", "interrupted", "postponed", "cancelled");
    private static final List<String> STATUSES = List.of("completed", "failed", "cancelled");
    private static final double[] BOUNDS_SECONDS = {
        0.1, 0.5, 2, 10, 30, 120, 600, 1_800, 3_600, 14_400, 43_200, 86_400, Double.POSITIVE_INFINITY
    };

    /** A type without items gives up its series after this long, so that new types do not all end up as other. */
    private static final Duration UNUSED = Duration.ofHours(1);

    private final Supplier<Duration> clock;
    private final Map<String, Series> named = new HashMap<>();
    private final Series other = new Series();

    /** @param clock time since the process started */
    WorkCounters(Supplier<Duration> clock) {
        this.clock = clock;
    }

    @Override
    public synchronized void claimed(WorkItem item, long waitedMillis) {
        of(item.type()).waited.add(waitedMillis);
    }

    @Override
    public synchronized void attemptEnded(WorkItem after, Attempt.Outcome outcome, long ranMillis) {
        Series series = of(after.type());
        series.attempts[OUTCOMES.indexOf(label(outcome))]++;
        // An eviction is usually learned of after its attempt was timed as an interruption.
        if (outcome != Attempt.Outcome.EVICTED) {
            series.ran.add(ranMillis);
        }
    }

    @Override
    public synchronized void finished(WorkItem item) {
        of(item.type()).finished[STATUSES.indexOf(item.status().name().toLowerCase(Locale.ROOT))]++;
    }

    @Override
    public synchronized void forgottenEarly(String type) {
        of(type).forgotten++;
    }

    /** @param present the types that have items; they are shown at 0, so that {@code increase()} sees a first failure */
    synchronized MetricSnapshots collect(Collection<String> present) {
        present.forEach(this::of);
        named.values().removeIf(series -> clock.get().minus(series.usedAt).compareTo(UNUSED) > 0);
        Map<String, Series> all = new HashMap<>(named);
        // An agent that does not vote has no types, and in a large cluster most do not.
        if (!named.isEmpty() || other.usedAt.isPositive()) {
            all.put(WorkMetrics.OTHER, other);
        }
        return MetricSnapshots.of(
                counter("attempts", "Attempts that have ended.", all, "outcome", OUTCOMES, series -> series.attempts),
                counter("finished", "Work items that have ended.", all, "status", STATUSES, series -> series.finished),
                forgotten(all),
                histogram("wait_seconds", "Time from claimable to claimed.", all, series -> series.waited),
                histogram("run_seconds", "Time from the start of an attempt to its end.", all, series -> series.ran));
    }

    private Series of(String type) {
        boolean fits = named.size() < WorkMetrics.MAX_TYPES && !type.equals(WorkMetrics.OTHER);
        Series series = fits ? named.computeIfAbsent(type, name -> new Series()) : named.getOrDefault(type, other);
        series.usedAt = clock.get();
        return series;
    }

    private static String label(Attempt.Outcome outcome) {
        return switch (outcome) {
            case COMPLETED -> "completed";
            case FAILED -> "failed";
            case TIMED_OUT -> "timed_out";
            case NO_HEARTBEAT, NODE_LOST, EVICTED -> "lost";
            case INTERRUPTED, RESTORED -> "interrupted";
            case POSTPONED -> "postponed";
            case CANCELLED -> "cancelled";
        };
    }

    private static MetricSnapshot counter(
            String name,
            String help,
            Map<String, Series> all,
            String label,
            List<String> values,
            Function<Series, long[]> counts) {
        CounterSnapshot.Builder counter =
                CounterSnapshot.builder().name("ringrift_work_" + name).help(help);
        all.forEach((type, series) -> {
            for (int i = 0; i < values.size(); i++) {
                counter.dataPoint(CounterDataPointSnapshot.builder()
                        .labels(Labels.of("type", type, label, values.get(i)))
                        .value((double) counts.apply(series)[i])
                        .build());
            }
        });
        return counter.build();
    }

    private static MetricSnapshot forgotten(Map<String, Series> all) {
        CounterSnapshot.Builder counter = CounterSnapshot.builder()
                .name("ringrift_work_forgotten")
                .help("Finished work items that were forgotten early, for lack of room.");
        all.forEach((type, series) -> counter.dataPoint(CounterDataPointSnapshot.builder()
                .labels(Labels.of("type", type))
                .value((double) series.forgotten)
                .build()));
        return counter.build();
    }

    private static MetricSnapshot histogram(
            String name, String help, Map<String, Series> all, Function<Series, Times> times) {
        HistogramSnapshot.Builder histogram =
                HistogramSnapshot.builder().name("ringrift_work_" + name).help(help);
        all.forEach((type, series) -> histogram.dataPoint(HistogramDataPointSnapshot.builder()
                .labels(Labels.of("type", type))
                .classicHistogramBuckets(ClassicHistogramBuckets.of(BOUNDS_SECONDS, times.apply(series).buckets))
                .sum(times.apply(series).sumMillis / 1000.0)
                .build()));
        return histogram.build();
    }

    private static final class Series {
        final long[] attempts = new long[OUTCOMES.size()];
        final long[] finished = new long[STATUSES.size()];
        final Times waited = new Times();
        final Times ran = new Times();
        long forgotten;
        Duration usedAt = Duration.ZERO;
    }

    private static final class Times {
        final long[] buckets = new long[BOUNDS_SECONDS.length];
        long sumMillis;

        void add(long millis) {
            int bucket = 0;
            while (millis / 1000.0 > BOUNDS_SECONDS[bucket]) {
                bucket++;
            }
            buckets[bucket]++;
            sumMillis += millis;
        }
    }
}
