package io.ringrift.agent.telemetry;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.ringrift.agent.coordinator.AgentEvent;
import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.coordinator.FallbackState;
import io.ringrift.agent.membership.MemberState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What {@code /metrics} shows; docs/reference/metrics.md says what each means. Gauges read the view when they are scraped, counters are fed by events.
 * Every label has a bounded set of values. Safe for use from any thread.
 */
public final class Metrics {
    /** Of the text that {@link #scrape()} returns. */
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Supplier<AgentView> view;
    private final Counter configRefused;
    private final Counter certificateRefused;
    private final AtomicReference<Instant> certificateNotAfter = new AtomicReference<>();
    // Micrometer's function counters hold what they read only weakly.
    private final List<Supplier<Number>> observed = new CopyOnWriteArrayList<>();
    private final List<Runnable> beforeScrape = new CopyOnWriteArrayList<>();
    // Finding a timer in the registry takes several times as long as recording with it.
    private final Map<List<Object>, Timer> requests = new ConcurrentHashMap<>();

    /**
     * @param view read at every scrape
     * @param clock time since the process started
     */
    public Metrics(Supplier<AgentView> view, Supplier<Duration> clock, String version) {
        this.view = view;
        this.configRefused = counter("ringrift_config_refused", "Configuration changes that were refused.");
        this.certificateRefused = counter("ringrift_certificate_refused", "New certificates that were refused.");
        registerConfiguration();
        registerLeadership();
        registerRaft();
        registerMembers();
        registerFallback("membership", AgentView::membershipFallback);
        registerFallback("consensus", AgentView::consensusFallback);
        ProcessMetrics.register(registry, clock, version);
    }

    /** Counts what an event says. */
    public void record(AgentEvent event) {
        if (event instanceof AgentEvent.ConfigChanged config
                && config.status().refused().isPresent()) {
            configRefused.increment();
        }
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

    private void registerConfiguration() {
        gauge(
                "ringrift_config_generation",
                "Generation of the active configuration, or 0 if it has none.",
                () -> view.get().configStatus().generation().orElse(0));
        gauge(
                "ringrift_ready",
                "1 while this node has a view of the cluster.",
                () -> flag(view.get().notReady().isEmpty()));
    }

    private void registerLeadership() {
        gauge(
                "ringrift_leader_epoch",
                "The highest epoch seen.",
                () -> view.get().leadership().epoch());
        gauge(
                "ringrift_has_leader",
                "1 while this node knows a leader.",
                () -> flag(view.get().leadership().leader().isPresent()));
        gauge("ringrift_is_leader", "1 while this node leads.", () -> {
            AgentView now = view.get();
            return flag(now.leadership().leader().filter(now.nodeId()::equals).isPresent());
        });
    }

    private void registerRaft() {
        gauge(
                "ringrift_raft_data_lost",
                "1 while replicated state is known to be lost.",
                () -> flag(view.get().raft().hasLostData()));
    }

    private void registerMembers() {
        registerMembers("ringrift_members", "Members by state, this node included, without pool members.", false);
        registerMembers("ringrift_pool_members", "Pool members by state.", true);
    }

    private void registerMembers(String name, String description, boolean inPool) {
        for (MemberState state : MemberState.values()) {
            Gauge.builder(
                            name,
                            () -> view.get().members().stream()
                                    .filter(member -> member.state() == state
                                            && member.pool().isPresent() == inPool)
                                    .count())
                    .description(description)
                    .tag("state", state.name().toLowerCase(Locale.ROOT))
                    .register(registry);
        }
    }

    private void registerFallback(String protocol, Function<AgentView, FallbackState> state) {
        Gauge.builder(
                        "ringrift_fallback_active",
                        () -> flag(state.apply(view.get()).active()))
                .description("1 while a fallback replaces the desired protocol.")
                .tag("protocol", protocol)
                .register(registry);
        FunctionCounter.builder(
                        "ringrift_fallback_activations",
                        view,
                        source -> state.apply(source.get()).activations())
                .description("How often a fallback became active.")
                .tag("protocol", protocol)
                .register(registry);
    }

    private Counter counter(String name, String help) {
        return Counter.builder(name).description(help).register(registry);
    }

    private static int flag(boolean value) {
        return value ? 1 : 0;
    }
}
