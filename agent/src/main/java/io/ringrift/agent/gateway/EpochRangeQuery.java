package io.ringrift.agent.gateway;

import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.gateway.leader.EpochRange;
import io.ringrift.agent.peers.PeerTransport;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** Asks the leader since which epoch it has led. On the gateway's event loop only. */
public final class EpochRangeQuery {
    /** A client stops its leader function after this long without a confirmation. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final long PAUSE_MILLIS = 50;

    private final Vertx vertx;
    private final Supplier<AgentView> view;
    private final PeerTransport transport;
    private Future<Optional<EpochRange>> latest = Future.succeededFuture(Optional.empty());

    public EpochRangeQuery(Vertx vertx, Supplier<AgentView> view, PeerTransport transport) {
        this.vertx = vertx;
        this.view = view;
        this.transport = transport;
    }

    /** Waits for a leader of at least this epoch, because the log knows an epoch before its leader acts. Never fails. */
    public Future<Optional<EpochRange>> reaching(long epoch) {
        return poll(epoch, view.get().now().plus(TIMEOUT));
    }

    private Future<Optional<EpochRange>> poll(long epoch, Duration deadline) {
        if (latest.isComplete()) {
            latest = ask(view.get());
        }
        return latest.compose(range -> range.filter(led -> led.last() >= epoch).isPresent()
                        || view.get().now().compareTo(deadline) >= 0
                ? Future.succeededFuture(range)
                : vertx.timer(PAUSE_MILLIS).compose(due -> poll(epoch, deadline)));
    }

    private Future<Optional<EpochRange>> ask(AgentView now) {
        if (now.mayAct() && now.sinceEpoch() > 0) {
            return Future.succeededFuture(Optional.of(
                    new EpochRange(now.sinceEpoch(), now.leadership().epoch())));
        }
        Optional<String> leader = now.leadership().leader();
        return leader.flatMap(nodeId -> Course.address(now, nodeId))
                .map(address -> transport
                        .exchange(address, PeerTransport.Ask.get("/leader"), TIMEOUT)
                        .map(answer ->
                                rangeOf(leader.orElseThrow(), answer.body().toJsonObject()))
                        .otherwise(Optional.empty()))
                .orElseGet(() -> Future.succeededFuture(Optional.empty()));
    }

    /** The name is checked because another cluster's pod may have taken over the address. */
    private static Optional<EpochRange> rangeOf(String nodeId, JsonObject leader) {
        long epoch = leader.getLong("epoch");
        return leader.getBoolean("is_self") && nodeId.equals(leader.getString("leader"))
                ? Optional.of(new EpochRange(leader.getLong("since_epoch", epoch), epoch))
                : Optional.empty();
    }
}
