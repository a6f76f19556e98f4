package io.ringrift.agent.relay.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.cpu.Slowdown;
import io.ringrift.agent.faults.Fault;
import io.ringrift.agent.http.Route;
import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.http.message.Reply;
import io.ringrift.agent.http.message.Request;
import io.ringrift.agent.http.message.StreamedBody;
import io.ringrift.agent.http.validation.Body;
import io.ringrift.agent.http.validation.Check;
import io.ringrift.agent.http.validation.Query;
import io.ringrift.agent.membership.Address;
import io.ringrift.agent.peers.PeerTransport;
import io.ringrift.agent.peers.PeerTransport.Ask;
import io.ringrift.agent.relay.RequestKind;
import io.ringrift.agent.relay.ViewTopology;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Passes another agent's request on to a member, unchanged. On the REST server's event loop, except {@link #faults}. */
public final class RelayRoute {
    /** Each relayed member's long polls hold a connection, so no request may have to wait for one. */
    public static final PeerTransport.Limits LIMITS = new PeerTransport.Limits(128, 128, 17 << 20);

    static final ErrorCode NO_ANSWER = ErrorCode.OUTCOME_UNKNOWN;

    private static final String PATH = "/cluster/relay";
    private static final String BYTES = "application/octet-stream";
    private static final long MAX_TIMEOUT_MILLIS = 40_000;
    private static final Duration REPORT_KEPT = Duration.ofSeconds(3);
    private static final int MAX_REPORTS = 16;

    private final Supplier<Duration> clock;
    private final ViewTopology topology;
    private final PeerTransport transport;
    private final HealthChecks healthChecks;
    private final Map<Fault, Duration> reportedUntil = new ConcurrentHashMap<>();

    /** @param transport with {@link #LIMITS} and without a router, so that a request takes only one hop */
    public RelayRoute(
            Supplier<AgentView> view, Supplier<Duration> clock, PeerTransport transport, HealthChecks healthChecks) {
        this.clock = clock;
        this.topology = new ViewTopology(view, Slowdown.NONE);
        this.transport = transport;
        this.healthChecks = healthChecks;
    }

    /** @param broken the sender, if the relay is to report its link as broken */
    static Ask wrap(Ask ask, String to, Duration timeout, Optional<String> broken) {
        String uri = PATH + "?to=" + to + "&uri=" + URLEncoder.encode(ask.uri(), UTF_8) + "&timeout_ms="
                + Math.clamp(timeout.toMillis(), 1, MAX_TIMEOUT_MILLIS)
                + broken.map(from -> "&broken=" + from).orElse("");
        // The route takes no empty body.
        return ask.contentType()
                .map(type -> Ask.post(uri, type, ask.body()))
                .orElseGet(() -> Ask.post(uri, BYTES, Buffer.buffer("-")));
    }

    static Fault brokenLink(String member, String peer, Address at) {
        return new Fault(
                Fault.Kind.BROKEN_LINK,
                member,
                Optional.of(peer),
                member + " cannot reach " + peer + " on TCP " + at.port()
                        + " and uses a relay; check the network between them.");
    }

    public Route route() {
        Map<String, Check> parameters = Map.of(
                "to", Check.nodeId(), "timeout_ms", Check.digits(1, MAX_TIMEOUT_MILLIS), "broken", Check.nodeId());
        return new Route(
                "POST",
                PATH,
                Route.Access.PEER,
                new Body.Bytes(2 * Body.MAX_BYTES, true),
                new Query(parameters, Map.of(), false),
                this::relay);
    }

    /** The broken links that pool members have reported here. */
    public List<Fault> faults() {
        reportedUntil.values().removeIf(until -> clock.get().compareTo(until) >= 0);
        return List.copyOf(reportedUntil.keySet());
    }

    private Future<Reply> relay(Request request) {
        String to = required(request, "to");
        String uri = required(request, "uri");
        Duration timeout = Duration.ofMillis(Long.parseLong(required(request, "timeout_ms")));
        RequestKind kind = RequestKind.of(uri)
                .orElseThrow(() -> new ApiException(
                        ErrorCode.INVALID_REQUEST, "The parameter uri must be a route between agents."));
        Address address = topology.address(to)
                .orElseThrow(() -> new ApiException(
                        NO_ANSWER, "The relay cannot forward to " + to + ": it is not a live member."));
        Optional.ofNullable(request.query().get("broken"))
                .map(from -> brokenLink(from, to, address))
                .filter(fault -> reportedUntil.size() < MAX_REPORTS || reportedUntil.containsKey(fault))
                .ifPresent(fault -> reportedUntil.put(fault, clock.get().plus(REPORT_KEPT)));
        String type = Objects.requireNonNullElse(request.headers().get("Content-Type"), BYTES);
        Ask ask = kind == RequestKind.READ ? Ask.get(uri) : Ask.post(uri, type, (Buffer) request.body());
        Future<Reply> reply = kind == RequestKind.DOWNLOAD
                ? stream(address, ask, timeout)
                : exchange(address, ask, timeout)
                        .map(answer -> new Reply.Document(answer.status(), BYTES, answer.body()));
        return reply.recover(failure -> Future.failedFuture(
                new ApiException(NO_ANSWER, to + " did not answer the relay; the request may have taken effect.")));
    }

    private Future<PeerTransport.Answer> exchange(Address to, Ask ask, Duration timeout) {
        return ask.equals(HealthChecks.PROBE) ? healthChecks.check(to, timeout) : transport.exchange(to, ask, timeout);
    }

    private Future<Reply> stream(Address to, Ask ask, Duration timeout) {
        return transport
                .download(to, ask, timeout)
                .compose(answer -> answer.status() == 200
                        ? Future.succeededFuture(new Reply.Growing(BYTES, answer.ownHeaders(), StreamedBody.of(answer)))
                        : answer.all(Body.MEDIUM_BYTES)
                                .map(error -> new Reply.Document(answer.status(), BYTES, error)));
    }

    private static String required(Request request, String name) {
        return Optional.ofNullable(request.query().get(name))
                .orElseThrow(
                        () -> new ApiException(ErrorCode.INVALID_REQUEST, "The parameter " + name + " is missing."));
    }
}
