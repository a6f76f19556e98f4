package io.ringrift.agent.telemetry;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.MultiCollector;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * What {@code /metrics} shows; docs/reference/metrics.md says what each means.
 * Every label has a bounded set of values. Safe for use from any thread.
 */
public final class Metrics {
    /** Of the text that {@link #scrape()} returns. */
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Counter certificateRefused;
    private final AtomicReference<Instant> certificateNotAfter = new AtomicReference<>();
    // Micrometer's function counters hold what they read only weakly.
    private final List<Supplier<Number>> observed = new CopyOnWriteArrayList<>();
    private final List<Runnable> beforeScrape = new CopyOnWriteArrayList<>();
    // Finding a timer in the registry takes several times as long as recording with it.
    private final Map<List<Object>, Timer> requests = new ConcurrentHashMap<>();

    /**
     * @param clock time since the process started
     */
    public Metrics(Supplier<Duration> clock, String version) {
        this.certificateRefused = counter("ringrift_certificate_refused", "New certificates that were refused.");
        ProcessMetrics.register(registry, clock, version);
    }

    /** Another agent's messages that were not taken. @param reason lower case, from a fixed set: it becomes a label */
    public void dropped(String reason, Supplier<Number> count) {
        observed.add(count);
        FunctionCounter.builder(
                        "ringrift_messages_dropped",
                        count,
                        source -> source.get().doubleValue())
                .description("Messages from other agents that were dropped.")
                .tag("reason", reason)
                .register(registry);
    }

    /** Gossip packets that were not used. @param reason lower case, from a fixed set: it becomes a label */
    public void packetsDropped(String reason, Supplier<Number> count) {
        observed.add(count);
        FunctionCounter.builder(
                        "ringrift_swim_packets_dropped",
                        count,
                        source -> source.get().doubleValue())
                .description("Gossip packets that were dropped.")
                .tag("reason", reason)
                .register(registry);
    }

    /** A request was answered. @param route the template, never the path as it was asked for */
    public void requestServed(String route, String method, int status, Duration took) {
        List<Object> labels = List.of(route, method, status);
        Timer timer = requests.get(labels);
        if (timer == null) {
            timer = Timer.builder("ringrift_http_request_duration")
                    .description("Time to answer requests, by route.")
                    .tags("route", route, "method", method, "status", Integer.toString(status))
                    .register(registry);
            requests.put(labels, timer);
        }
        timer.record(took);
    }

    /** A figure that another part of the agent keeps, and that may fall too. */
    public void gauge(String name, String help, Supplier<Number> value) {
        Gauge.builder(name, value).description(help).register(registry);
    }

    /** Figures whose labels come and go. @param series read at every scrape; the caller bounds their number */
    public void gauges(String name, String help, Supplier<Map<Tags, Double>> series) {
        MultiGauge gauges = MultiGauge.builder(name).description(help).register(registry);
        beforeScrape.add(() -> gauges.register(
                series.get().entrySet().stream()
                        .<MultiGauge.Row<?>>map(one -> MultiGauge.Row.of(one.getKey(), one.getValue()))
                        .toList(),
                true));
    }

    /** A count that another part of the agent keeps; {@code name} without the {@code _total} it is shown with. */
    public void counter(String name, String help, Supplier<Number> value) {
        observed.add(value);
        FunctionCounter.builder(name, value, source -> source.get().doubleValue())
                .description(help)
                .register(registry);
    }

    /** Counters and histograms whose labels come and go. @param collector bounds the number of its series */
    public void collector(MultiCollector collector) {
        registry.getPrometheusRegistry().register(collector);
    }

    /** For meters that need more than the other methods offer. */
    public MeterRegistry registry() {
        return registry;
    }

    /** Another certificate is in use. */
    public void certificateLoaded(Instant notAfter) {
        if (certificateNotAfter.getAndSet(notAfter) == null) {
            gauge(
                    "ringrift_certificate_not_after_seconds",
                    "When the certificate in use expires, in seconds since 1970.",
                    () -> certificateNotAfter.get().getEpochSecond());
        }
    }

    /** A new certificate could not be used; the old one stays. */
    public void certificateRefused() {
        certificateRefused.increment();
    }

    /** Everything, as Prometheus' text format. */
    public synchronized String scrape() {
        beforeScrape.forEach(Runnable::run);
        return registry.scrape();
    }

    private Counter counter(String name, String help) {
        return Counter.builder(name).description(help).register(registry);
    }
}
