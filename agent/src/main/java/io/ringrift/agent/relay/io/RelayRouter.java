package io.ringrift.agent.relay.io;

import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.cpu.Slowdown;
import io.ringrift.agent.faults.Fault;
import io.ringrift.agent.membership.Address;
import io.ringrift.agent.peers.PeerRouter;
import io.ringrift.agent.peers.PeerTransport;
import io.ringrift.agent.peers.PeerTransport.Answer;
import io.ringrift.agent.peers.PeerTransport.Ask;
import io.ringrift.agent.relay.RequestKind;
import io.ringrift.agent.relay.Routing;
import io.ringrift.agent.relay.Routing.Probe;
import io.ringrift.agent.relay.ViewTopology;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.internal.ContextInternal;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Sends each request on the path that {@link Routing} has chosen, and runs its probes. Thread-safe; no request is sent or
 * completed under the lock.
 */
public final class RelayRouter implements PeerRouter {

    private final ContextInternal loop;
    private final Supplier<AgentView> view;
    private final Supplier<Duration> clock;
    private final PeerTransport transport;
    private final HealthChecks healthChecks;
    private final ViewTopology topology;
    private final Routing routing;
    private final Set<Pending> pending = new HashSet<>();
    private Optional<Duration> timerAt = Optional.empty();

    private record Pending(String peer, Optional<String> relay, Promise<Answer> answer) {}

    /** The request may have arrived on the old path. */
    private static final class PathChanged extends IOException {
        private static final long serialVersionUID = 1L;
    }

    /** @param transport for relayed requests, used on {@code loop}; it must not have a router itself */
    public RelayRouter(
            ContextInternal loop,
            Supplier<AgentView> view,
            Supplier<Duration> clock,
            Slowdown slowdown,
            PeerTransport transport,
            HealthChecks healthChecks) {
        this.loop = loop;
        this.view = view;
        this.clock = clock;
        this.transport = transport;
        this.healthChecks = healthChecks;
        this.topology = new ViewTopology(view, slowdown);
        this.routing = new Routing(topology, RandomGenerator.getDefault());
    }

    @Override
    public Future<Answer> exchange(Call call, Supplier<Future<Answer>> direct) {
        Optional<RequestKind> kind = RequestKind.of(call.ask().uri());
        if (kind.isEmpty()) {
            return direct.get();
        }
        Supplier<Future<Answer>> attempt = () -> begin(call, kind.get())
                .map(request -> send(request, call, direct))
                .orElseGet(direct);
        return kind.get() == RequestKind.REPEATABLE
                ? attempt.get()
                        .recover(failure ->
                                failure instanceof PathChanged ? attempt.get() : Future.failedFuture(failure))
                : attempt.get();
    }

    @Override
    public synchronized Call redirect(Call call) {
        return peer(call)
                .flatMap(peer -> routing.relay(peer)
                        .flatMap(topology::address)
                        .map(relay -> new Call(
                                relay,
                                Optional.empty(),
                                RelayRoute.wrap(call.ask(), peer, call.timeout(), Optional.empty()),
                                call.timeout())))
                .orElse(call);
    }

    public synchronized List<Fault> faults() {
        return routing.broken(clock.get()).stream()
                .flatMap(peer ->
                        topology
                                .address(peer)
                                .map(at -> RelayRoute.brokenLink(view.get().nodeId(), peer, at))
                                .stream())
                .toList();
    }

    private Optional<String> peer(Call call) {
        return call.nodeId().or(() -> topology.nodeAt(call.to())).filter(topology::isTarget);
    }

    private synchronized Optional<Pending> begin(Call call, RequestKind kind) {
        return peer(call).map(peer -> {
            Pending request = new Pending(
                    peer, routing.relay(peer), loop.owner().getOrCreateContext().promise());
            pending.add(request);
            wakeAt(routing.sent(peer, kind == RequestKind.LONG_POLL, clock.get()));
            return request;
        });
    }

    private Future<Answer> send(Pending request, Call call, Supplier<Future<Answer>> direct) {
        if (request.relay.isEmpty()) {
            follow(request, direct.get());
        } else {
            loop.runOnContext(here -> follow(request, sendRelayed(request, call)));
        }
        return request.answer.future();
    }

    private Future<Answer> sendRelayed(Pending request, Call call) {
        Ask wrapped = RelayRoute.wrap(call.ask(), request.peer, call.timeout(), Optional.empty());
        return sendTo(request.relay.orElseThrow(), wrapped, call.timeout()).andThen((answer, failure) -> {
            // Otherwise every retry would go to this relay until its next probe fails.
            if (failure == null ? answer.status() == RelayRoute.NO_ANSWER.status() : PeerTransport.isRefused(failure)) {
                step(() -> routing.probed(new Probe(request.peer, request.relay), false, clock.get()));
            }
        });
    }

    private void follow(Pending request, Future<Answer> answer) {
        answer.andThen(result -> end(request, result.succeeded()))
                .onComplete(request.answer::tryComplete, request.answer::tryFail);
    }

    private synchronized void end(Pending request, boolean answered) {
        pending.remove(request);
        routing.ended(request.peer, answered && request.relay.isEmpty(), clock.get());
    }

    private Future<Answer> sendTo(String nodeId, Ask ask, Duration timeout) {
        return withAddress(nodeId, to -> transport.exchange(to, ask, timeout));
    }

    private Future<Answer> withAddress(String nodeId, Function<Address, Future<Answer>> request) {
        return address(nodeId).map(request).orElseGet(() -> loop.failedFuture(nodeId + " is gone"));
    }

    private synchronized Optional<Address> address(String nodeId) {
        return topology.address(nodeId);
    }

    private void step(Supplier<List<Routing.Effect>> input) {
        for (Routing.Effect effect : decide(input)) {
            switch (effect) {
                case Probe probe -> probe(probe);
                case Routing.Rerouted(String peer) ->
                    onOldPath(peer).forEach(request -> request.answer.tryFail(new PathChanged()));
            }
        }
    }

    private synchronized List<Routing.Effect> decide(Supplier<List<Routing.Effect>> input) {
        List<Routing.Effect> effects = input.get();
        routing.nextDeadline().ifPresent(this::wakeAt);
        return effects;
    }

    private synchronized List<Pending> onOldPath(String peer) {
        return pending.stream()
                .filter(request -> request.peer.equals(peer) && !request.relay.equals(routing.relay(peer)))
                .toList();
    }

    private void probe(Probe probe) {
        String peer = probe.peer();
        Duration timeout = Routing.PROBE_TIMEOUT;
        probe.relay()
                .map(relay ->
                        sendTo(relay, RelayRoute.wrap(HealthChecks.PROBE, peer, timeout, reporter(peer)), timeout))
                .orElseGet(() -> withAddress(peer, to -> healthChecks.check(to, timeout)))
                .map(answer -> answer.status() == 200)
                .otherwise(false)
                .onSuccess(answered -> step(() -> routing.probed(probe, answered, clock.get())));
    }

    /** The operator does not poll pool members, so their relay reports their fault too. */
    private synchronized Optional<String> reporter(String peer) {
        AgentView seen = view.get();
        return seen.config()
                .pool()
                .filter(pool -> routing.broken(clock.get()).contains(peer))
                .map(pool -> seen.nodeId());
    }

    /** A timer that an earlier one has replaced finds nothing to do. */
    private void wakeAt(Duration dueAt) {
        if (timerAt.filter(set -> set.compareTo(dueAt) <= 0).isEmpty()) {
            timerAt = Optional.of(dueAt);
            loop.setTimer(
                    Math.max(0, dueAt.minus(clock.get()).toMillis()) + 1,
                    fired -> step(() -> {
                        timerAt = timerAt.filter(set -> !set.equals(dueAt));
                        return routing.tick(clock.get());
                    }));
        }
    }
}
